// A bundle of the sources outside the checkout. The runner has built one already, and a build takes seconds.
import { cp } from 'node:fs/promises'
import { dirname } from 'node:path'
import { buildBundle } from '../../../tools/images/build.ts'

export function putBundle(dir: string): Promise<void> {
  const main = process.env.FERRULE_TEST_MAIN
  return main === undefined ? buildBundle(dir) : cp(dirname(main), dir, { recursive: true })
}
