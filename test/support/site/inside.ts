// Opens sockets of the test's own process in a network namespace, because a process for each question is slow.
import assert from 'node:assert/strict'
import { closeSync, openSync } from 'node:fs'
import { get } from 'node:http'
import { connect, type Socket } from 'node:net'
import { text } from 'node:stream/consumers'
import koffi from 'koffi'
import type { Netns } from '../../../tools/lab/netns.ts'

const setns = koffi.load(null).func('setns', 'int', ['int', 'int'])
const HOME = openSync('/proc/self/ns/net', 'r')

/** The main thread stays in the namespace until the result is disposed of. All code that runs in between is there, too. */
export function inside(netns: Netns): Disposable {
  const fd = openSync(`/run/netns/${netns.id}`, 'r')
  assert.equal(setns(fd, 0), 0)
  closeSync(fd)
  return { [Symbol.dispose]: () => assert.equal(setns(HOME, 0), 0) }
}

export function connectFrom(netns: Netns, host: string, port: number): Socket {
  let visit: Disposable
  // Node opens the socket in a tick of its own, which runs between these two.
  process.nextTick(() => (visit = inside(netns)))
  const socket = connect({ host, port })
  process.nextTick(() => visit[Symbol.dispose]())
  return socket
}

/** The body of a page on the loopback of a namespace. */
export function getFrom(netns: Netns, port: number, path: string): Promise<string> {
  const createConnection = () => connectFrom(netns, '127.0.0.1', port)
  return new Promise((resolve, reject) => {
    get({ port, path, createConnection }, (response) => resolve(text(response))).on('error', reject)
  })
}
