// Sets the log level of a whole node, and reads it from each daemon of FRR.

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { Vty } from '../../../src/frr/daemons/vty.ts'
import { DEBUG_LINES, debugLinesIn, type LoggingDaemon } from '../../../src/frr/syntax/log-lines.ts'
import { eventually } from '../../support/harness/eventually.ts'
import type { WholeNode } from './whole-node.ts'

export const metalLb = (logLevel: string): string =>
  `apiVersion: metallb.io/v1beta1\nkind: MetalLB\nmetadata: {name: metallb}\nspec: {logLevel: ${logLevel}}\n`

/** Waits until all daemons have this level, and each has its own debug lines at the level "debugging". */
export async function logsAt({ frr }: WholeNode, level: string): Promise<void> {
  for (const daemon of frr.daemons) {
    await using vty = await Vty.open(join(frr.runDir, `${daemon}.vty`))
    await eventually(async () => {
      const { text: logging } = await vty.request('show logging')
      assert.match(logging, new RegExp(`^Stdout logging: level ${level}$`, 'm'), daemon)
      await vty.request('enable')
      const { text } = await vty.request('show running-config')
      assert.deepEqual(
        [...debugLinesIn(text)].sort(),
        level === 'debugging' ? DEBUG_LINES[daemon as LoggingDaemon].toSorted() : [],
      )
    })
  }
}
