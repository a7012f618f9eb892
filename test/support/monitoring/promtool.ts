// Runs promtool, the checker of Prometheus. Tests skip without it, except in CI.

import { execa } from 'execa'
import { anyExists } from '../../../tools/setup/packages.ts'
import { skipOutsideCi } from '../harness/skip.ts'

const PROMTOOL = '/usr/bin/promtool'

/** The reason to skip, or false, for the option `skip` of `test` and `suite`. */
export async function skipWithoutPromtool(): Promise<string | false> {
  return skipOutsideCi(
    !(await anyExists([PROMTOOL])) && `there is no ${PROMTOOL}: run npm run setup`,
  )
}

export interface Verdict {
  readonly exitCode: number
  /** The lines of stdout and stderr. */
  readonly lines: readonly string[]
}

/** Runs promtool and returns the result, also if promtool finds problems. */
export async function promtool(args: readonly string[], input = ''): Promise<Verdict> {
  const { exitCode, all = '' } = await execa(PROMTOOL, args, { input, reject: false, all: true })
  if (exitCode === undefined) throw new Error(`${PROMTOOL} could not be run: ${all}`)
  return { exitCode, lines: all.split('\n').filter((line) => line !== '') }
}
