// Reads `case.yaml`: what a case says of its node. The cases and the tests that play them on real FRR use the same values.

import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'
import { z } from 'zod'
import { prefix } from '../../../src/net/prefix.ts'
import { planFlags } from '../../../src/program/component-flags.ts'
import { flagName, parseFlags } from '../../../src/program/flags.ts'
import { link } from './links.ts'
import { worldOfFiles } from './world-of-files.ts'

const names = z.array(z.string())
const Options = z
  .looseObject({
    node: z.string().default('n1'),
    hostname: z.string().optional(),
    /** Nodes with a running speaker. Absent: unknown, as without memberlist. */
    members: names.optional(),
    /** Interfaces of the node. Absent: not known yet. */
    links: names.optional(),
    /** Subnets of its interfaces. */
    subnets: names.default([]),
    /** Codes of all problems that the objects must have. */
    refused: names.default([]),
  })
  .transform(({ node, hostname = node, members, links, subnets, refused, ...flags }) => {
    // A flag of `planFlags` has its name in camel case, like `ignoreExcludeLb: true`.
    const args = Object.entries(flags).map(([name, value]) => `--${flagName(name)}=${value}`)
    return {
      refused,
      own: {
        ...parseFlags(planFlags, args, {}).flags,
        node,
        hostname,
        subnets: subnets.map(prefix),
        ...(members && { members: new Set(members) }),
        ...(links && { links: links.map((name) => link(name)) }),
      },
    }
  })

function optionsOf(dir: string): z.output<typeof Options> {
  const path = join(dir, 'case.yaml')
  return Options.parse(existsSync(path) ? parse(readFileSync(path, 'utf8')) : {})
}

export const rejectedIn = (dir: string): readonly string[] => optionsOf(dir).refused

/** The case's node and its flags. */
export const nodeOfCase = (dir: string) => optionsOf(dir).own

/** The world of the case's node. `more` are folders with further objects. */
export const worldOfCase = (dir: string, ...more: readonly string[]) => ({
  ...worldOfFiles(dir, ...more),
  ...nodeOfCase(dir),
})
