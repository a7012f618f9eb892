import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { KnockAnswer } from '../net/knock.ts'
import { decidePathEnd, type PathEnd, type PortAnswers } from './path-end.ts'

/** The answers of the address, of the node port on the announcing node, and of that on the node with the Pod. */
const ROWS: [string, KnockAnswer[], PathEnd['end'], Partial<PortAnswers>?][] = [
  ['all answer', ['open', 'open', 'closed'], 'nowhere'],
  ['a firewall hides only the node ports', ['open', 'silent', 'silent'], 'nowhere'],
  ['the router lacks the route', ['silent', 'open', 'open'], 'beforeNode'],
  ['this machine lacks a route', ['noRoute', 'silent', 'silent'], 'beforeNode'],
  ['another machine refuses', ['refused', 'open', 'open'], 'beforeNode'],
  ['no node announces it', ['silent', 'refused'], 'beforeNode', { mayBeAnnounced: false }],
  ['another machine has the address', ['open'], 'beforeNode', { mayBeAnnounced: false }],
  ['no node has rules', ['silent', 'refused', 'refused'], 'inProxy'],
  ['the announcing node does not reach the Pod', ['silent', 'silent', 'open'], 'inProxy'],
  ['one of several paths is broken', ['open', 'refused', 'open'], 'inProxy'],
  ['the Pod does not listen', ['refused', 'refused', 'refused'], 'atPod'],
  ['the Pod drops, and the proxy answers', ['silent', 'silent'], 'atPod', { isProxyAlive: true }],
  ['nothing answers', ['silent', 'silent', 'silent'], 'unknown'],
  ['there is no node port', ['silent'], 'unknown'],
]

for (const [what, [answer, ...ofNodes], end, more] of ROWS) {
  test(`the path ends ${end}: ${what}`, () => {
    const nodePorts = ofNodes.map((some, at) => ({
      node: `n${at}`,
      target: '',
      answer: some,
      isOnPath: at === 0,
    }))
    const found = decidePathEnd({
      target: '',
      answer: answer!,
      mayBeAnnounced: true,
      nodePorts,
      ...more,
    })
    assert.equal(found.end, end, found.text)
  })
}
