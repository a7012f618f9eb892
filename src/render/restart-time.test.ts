import assert from 'node:assert/strict'
import test from 'node:test'
import { extras, node, PLAN_FLAGS, peer, world } from '../../test/support/objects/build.ts'
import { planSpeaker } from '../reconciler/speaker/plan.ts'

const restarting = (spec = {}) =>
  peer('other', { peerAddress: '10.0.0.2', enableGracefulRestart: true, ...spec })
const rawLine = (line: string) => extras(`router bgp 64500\n ${line}`)

for (const [name, more, hasNoRestartTime] of [
  ['a peer with graceful restart', restarting(), false],
  ['such a peer in another VRF', restarting({ vrf: 'red' }), true],
  ['raw text for the router', rawLine('bgp graceful-restart'), false],
  ['raw text for a neighbor', rawLine('nei 10.0.0.1 graceful-restart\nexit'), false],
  ['a restart time in short words', rawLine('bgp graceful-r restart-t 300'), false],
  ['raw text that turns it off', rawLine('neighbor 10.0.0.1 graceful-restart-disable'), true],
] as const) {
  test(`the restart time is ${hasNoRestartTime ? '0' : 'left to FRR'} beside ${name}`, () => {
    const given = world([node('n1'), peer('tor'), more])
    const { frr } = planSpeaker({ ...given, node: 'n1', hostname: 'n1', ...PLAN_FLAGS })
    assert.equal(frr.routers[0]?.hasNoRestartTime, hasNoRestartTime)
  })
}
