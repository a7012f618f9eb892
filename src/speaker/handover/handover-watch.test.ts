import assert from 'node:assert/strict'
import { test } from 'node:test'
import { stopClock } from '../../../test/support/harness/stopped-clock.ts'
import { HANDOVER_WORLD, nodeAt } from '../../../test/support/objects/handover-world.ts'
import type { LoopbackListeners } from '../../handover/loopback-socket.ts'
import { decodeSegment } from '../../handover/packets.ts'
import { planHandover } from '../../handover/plan.ts'
import { address } from '../../net/address.ts'
import { openLog } from '../../program/log.ts'
import { HandoverWatch } from './handover-watch.ts'
import { HandoverNeighbors } from './neighbors.ts'

const CLIENT = { address: address('198.51.100.7'), port: 40_000 }
const STEP_MS = 10

// The rules reset the client when a held packet comes again after the hold. Each earlier repetition asks the other nodes.
for (const [what, to, health, expected] of [
  ['is a question twice, and then ends the hold', '192.0.2.1', 'working', [2, 1]],
  ['is no question while a living node answers on no path', '192.0.2.1', 'failed', [0, 1]],
  ['is not repeated unless it is for an address of a pool', '10.0.0.5', 'working', [0, 0]],
] as const) {
  test(`a held packet ${what}`, (t) => {
    const clock = stopClock(t)
    const nodes = [nodeAt('10.0.0.2')]
    const plan = planHandover({ ...HANDOVER_WORLD, nodes, healthOf: () => health })
    const heldUntil = performance.now() + plan.rules.holdMs
    const sent = { duringHold: 0, afterHold: 0 }
    const send = (frame: Buffer) => {
      if (decodeSegment(frame, 4)?.from.port !== CLIENT.port) return
      sent[performance.now() < heldUntil ? 'duringHold' : 'afterHold']++
    }
    const opened: LoopbackListeners[] = []
    const onChange = () => {}
    using watch = new HandoverWatch({
      kernel: {
        openSocket(listeners) {
          opened.push(listeners)
          return { send, [Symbol.dispose]() {} }
        },
        isTunnelIntact: () => true,
        tableHandles: () => '',
      },
      neighbors: new HandoverNeighbors({ isReachable: async () => true, onChange }),
      log: openLog('none'),
      onChange,
      onDamage() {},
    })
    watch.follow({ ...plan, tunnelIndex: undefined, tableHandles: '' }, nodes)
    const server = { address: address(to), port: 80 }
    opened[0]!.onHeld({ from: CLIENT, to: server, sequence: 1, acknowledgement: 1, window: 1 })
    for (let ms = 0; ms < 4 * plan.rules.holdMs; ms += STEP_MS) clock.advance(STEP_MS)
    assert.deepEqual([sent.duringHold, sent.afterHold], expected)
  })
}
