import assert from 'node:assert/strict'
import test from 'node:test'
import { readSessions } from './parse.ts'
import { flushQueue } from './session-repairs.ts'

const PLACE = { vrf: 'red', peer: '10.0.0.1' }

function sessionsWith(row: { outq: number; msgSent: number }) {
  const peers = { [PLACE.peer]: { state: 'Established', ...row } }
  return readSessions(JSON.stringify({ red: { ipv4Unicast: { peers } } }))
}

for (const [name, now, commands] of [
  ['stands still', { outq: 2, msgSent: 4 }, ['clear bgp vrf red 10.0.0.1 soft out']],
  ['moves', { outq: 2, msgSent: 5 }, []],
  ['is empty by now', { outq: 0, msgSent: 4 }, []],
] as const) {
  test(`a queue that ${name} gets ${commands.length} commands`, async () => {
    const sent: string[] = []
    const show = async (command: string) => String(sent.push(command))
    const [stalled] = sessionsWith({ outq: 2, msgSent: 4 })
    const isFlushed = await flushQueue({ show }, stalled!, sessionsWith(now))
    assert.deepEqual([isFlushed, sent], [commands.length > 0, commands])
  })
}
