import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import type { Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import * as fc from 'fast-check'
import { VtyServer, type VtyServerOptions } from '../../../test/support/frr/vty-server.ts'
import { LINE_BYTES_MAX, parseReplies, Vty } from './vty.ts'

const dir = await mkdtemp(join(tmpdir(), 'vty-'))
after(() => rm(dir, { recursive: true }))

let count = 0
async function connected(options: VtyServerOptions) {
  const path = join(dir, `${count++}.vty`)
  const server = await VtyServer.open(path, options)
  const vty = await Vty.open(path)
  return { server, vty, path }
}

const reply = (text: string, status: number): Buffer =>
  Buffer.concat([Buffer.from(text), Buffer.from([0, 0, 0, status])])

test('a command gets a reply with text and status', async () => {
  const { server, vty } = await connected({ override: (line) => [`you said ${line}\n`, 13] })
  await using _ = server
  await using __ = vty
  assert.deepEqual(await vty.request('hello'), { status: 13, text: 'you said hello\n' })
})

test('replies come in order, even byte by byte', async () => {
  const bytewise = (socket: Socket, bytes: Buffer): void => {
    for (const byte of bytes) socket.write(Buffer.from([byte]))
  }
  const { server, vty } = await connected({
    override: (line) => [line.repeat(9), 0],
    write: bytewise,
  })
  await using _ = server
  await using __ = vty
  const lines = Array.from({ length: 300 }, (_, i) => `line ${i}`)
  const replies = await vty.pipeline(lines)
  assert.deepEqual(
    replies.map((one) => one.text),
    lines.map((line) => line.repeat(9)),
  )
})

test('replies parse the same wherever the bytes are split', async () => {
  const text = fc.string({ unit: 'grapheme-ascii' }).map((one) => one.replaceAll('\0', ''))
  const answers = fc.array(fc.tuple(text, fc.nat(255)), { maxLength: 5 })
  await fc.assert(
    fc.property(answers, fc.nat(), (all, cut) => {
      const bytes = Buffer.concat(all.map(([one, status]) => reply(one, status)))
      const at = bytes.length === 0 ? 0 : cut % bytes.length
      const first = parseReplies(bytes.subarray(0, at))
      const second = parseReplies(Buffer.concat([first.rest, bytes.subarray(at)]))
      const got = [...first.replies, ...second.replies]
      assert.deepEqual(
        got,
        all.map(([one, status]) => ({ text: one, status })),
      )
      assert.equal(first.garbage || second.garbage, false)
    }),
  )
})

test('no further batch is sent after a refused command', async () => {
  const { server, vty } = await connected({
    override: (line) => (line === 'line 3' ? ['% no', 13] : ['', 0]),
  })
  await using _ = server
  await using __ = vty
  const replies = await vty.pipeline(Array.from({ length: 1000 }, (_, i) => `line ${i}`))
  assert.equal(replies.length, 256)
  assert.equal(
    replies.findIndex((one) => one.status !== 0),
    3,
  )
})

test('at most 256 commands wait for a reply', async () => {
  let [open, most] = [0, 0]
  const held: (() => void)[] = []
  const { server, vty } = await connected({
    override: () => {
      most = Math.max(most, ++open)
      return ['', 0]
    },
    write: (socket, bytes) => {
      held.push(() => {
        open--
        socket.write(bytes)
      })
      if (held.length === 256) for (const release of held.splice(0)) release()
    },
  })
  await using _ = server
  await using __ = vty
  assert.equal((await vty.pipeline(new Array(512).fill('x'))).length, 512)
  assert.equal(most, 256)
})

for (const [name, bytes, message] of [
  ['bytes that are no reply', Buffer.from([104, 105, 0, 1, 2, 3]), /does not speak FRR's VTY/],
  ['more replies than commands', Buffer.concat([reply('', 0), reply('', 0)]), undefined],
] as const) {
  test(`a protocol error ends the connection: ${name}`, async () => {
    const { server, vty } = await connected({
      override: () => ['', 0],
      write: (socket) => void socket.write(bytes),
    })
    await using _ = server
    const asked = vty.request('hello')
    if (message) await assert.rejects(asked, message)
    await vty.closed
    await assert.rejects(vty.request('again'), message ?? /more replies than it got commands/)
  })
}

test('when the connection ends, waiting and later requests fail', async () => {
  const { server, vty, path } = await connected({
    override: () => ['', 0],
    write: (socket) => void socket.destroy(),
  })
  await using _ = server
  await assert.rejects(
    vty.request('show version'),
    new RegExp(`behind ${path} closed the connection`),
  )
  await vty.closed
  assert.equal(vty.isOpen, false)
  await assert.rejects(vty.request('again'), /closed the connection/)
})

for (const [name, line, message] of [
  ['too long', 'x'.repeat(LINE_BYTES_MAX + 1), /4095 bytes/],
  ['too long in UTF-8', 'ä'.repeat(LINE_BYTES_MAX / 2 + 1), /bytes/],
  ['a line break', 'a\nb', /line break/],
  ['a NUL', 'a\0b', /NUL/],
] as const) {
  test(`a line that FRR would not read as one command is not sent: ${name}`, async () => {
    const { server, vty } = await connected({ override: () => ['', 0] })
    await using _ = server
    await using __ = vty
    await assert.rejects(vty.pipeline(['fine', line]), message)
    assert.deepEqual(server.lines, [])
  })
}

test('a daemon that never answers on a new connection is given up soon', async () => {
  const path = join(dir, 'mute.vty')
  await using _ = await VtyServer.open(path, { write: () => {} })
  await using vty = await Vty.open(path, { firstSilenceMs: 20 })
  await assert.rejects(vty.request('enable'), /no answer from .*mute\.vty for 0\.02 s/)
})

test('the error for a missing socket says what to check', async () => {
  await assert.rejects(Vty.open(join(dir, 'none.vty')), /none\.vty \(ENOENT\): the daemon is not/)
})
