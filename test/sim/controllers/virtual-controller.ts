// A controller of the product in a virtual process: its Lease, its watch of the leader, its copies, passes and writes.
import crypto, { type KeyObject } from 'node:crypto'
import { EventEmitter } from 'node:events'
import http from 'node:http'
import { type Duplex, Readable } from 'node:stream'
import { Controller } from '../../../src/controller/controller.ts'
import { ledBy } from '../../../src/controller/led-by.ts'
import { Metrics } from '../../../src/metrics/record.ts'
import { type OpenedSource, openClusterOf } from '../../../src/process/object-source.ts'
import { PassLoop } from '../../../src/process/pass-loop.ts'
import { Passes } from '../../../src/process/passes.ts'
import { sharedFlags } from '../../../src/program/component-flags.ts'
import { onlyFlags } from '../../../src/program/flags.ts'
import { openLog } from '../../../src/program/log.ts'
import type { Clock } from '../clock.ts'
import type { Random } from '../random.ts'
import { replace, VirtualProcess } from '../virtual-process.ts'
import { ApiLink, type LinkEnd } from './api-link.ts'

export interface ControllerSurroundings extends LinkEnd {
  readonly clock: Clock
  readonly random: Random
  readonly flags: readonly string[]
  /** The controller that answers at this host name; undefined during a partition between the controllers. */
  reach(name: string): VirtualController | undefined
  note(text: string): void
}

export class VirtualController extends VirtualProcess {
  readonly name: string
  readonly link: ApiLink
  readonly surroundings: ControllerSurroundings
  opened: OpenedSource | undefined

  constructor(name: string, surroundings: ControllerSurroundings) {
    super(surroundings.clock, surroundings.random)
    this.name = name
    this.surroundings = surroundings
    this.link = new ApiLink(this, surroundings)
  }

  start(): Promise<void> {
    return this.run(async () => {
      const { name, link, surroundings } = this
      const flags = onlyFlags(sharedFlags, [
        '--pod-name',
        name,
        '--host',
        name,
        ...surroundings.flags,
      ])
      const log = openLog('info', { write: (line) => surroundings.note(`${name}: ${line.trim()}`) })
      const { signal } = new AbortController()
      this.opened = await openClusterOf(link, {
        flags,
        log,
        component: 'controller',
        signal,
        port: 1,
      })
      const { source, leadership } = this.opened
      const metrics = new Metrics({ controller: true })
      const controller = ledBy(
        leadership,
        new Controller({ source, log, metrics, leadership, gracePeriodMs: flags.gracePeriodMs }),
      )
      const loop = new PassLoop({ pass: () => passes.run(), log, metrics })
      const passes = new Passes(
        { source, flags, log, metrics, components: [controller] },
        loop.markDirty,
      )
      source.onChange(loop.markDirty)
      controller.onChange?.(loop.markDirty)
      void source.ready.then(() => loop.start())
    })
  }
}

// The stand-by asks the leader over HTTP.
replace(
  http,
  'get',
  (
    process,
    url: URL,
    { signal }: { signal: AbortSignal },
    onAnswer: (answer: Readable) => void,
  ) => {
    const request = new EventEmitter()
    const fail = () => request.emit('error', new Error('no answer'))
    signal.addEventListener('abort', fail)
    const leader = (process as VirtualController).surroundings.reach(url.hostname)
    leader?.after(1, async () => {
      const [, route] = leader.opened!.leadership.routes![0]!
      // Some leaders answer as those before 0.5.0 do.
      if (process.random.chance(0.8)) {
        const passes = () =>
          (process as VirtualController).surroundings.reach(url.hostname) === leader
        const [near, far] = socketPair(process, leader, passes)
        process.after(1, () => request.emit('upgrade', undefined, near))
        return route.upgrade!(far)
      }
      const { status = 200, text } = await route.answer(url.searchParams)
      process.after(1, () => {
        signal.removeEventListener('abort', fail)
        onAnswer(Object.assign(Readable.from([text]), { statusCode: status }))
      })
    })
    return request
  },
)

/** A connection that loses a message stays silent, and each end runs in its own process. */
function socketPair(near: VirtualProcess, far: VirtualProcess, passes: () => boolean) {
  const processes = [near, far]
  const sockets = processes.map((own, side) => {
    const send = (work: (peer: Duplex) => void) => {
      if (passes()) processes[1 - side]!.after(2, () => work(sockets[1 - side]!))
    }
    const socket = Object.assign(new EventEmitter(), {
      destroyed: false,
      unshift() {},
      write: (text: string) =>
        send((peer) => peer.destroyed || peer.emit('data', Buffer.from(text))),
      destroy() {
        if (socket.destroyed) return
        socket.destroyed = true
        own.after(0, () => socket.emit('close'))
        send((peer) => peer.destroy())
      },
    })
    return socket as unknown as Duplex
  }) as [Duplex, Duplex]
  return sockets
}

// Real signatures would take most of the time of a run. These also depend on the key and on the text.
const publicKeys = new WeakMap<KeyObject, string>()
function signed(text: Buffer, key: KeyObject): Buffer {
  if (!publicKeys.has(key)) publicKeys.set(key, key.export({ format: 'jwk' }).x!)
  return Buffer.from(`${publicKeys.get(key)} ${text}`)
}
replace(crypto, 'sign', (_process, _digest: null, text: Buffer, key: KeyObject) =>
  signed(text, key),
)
replace(crypto, 'verify', (_process, _digest: null, text: Buffer, key: KeyObject, proof: Buffer) =>
  signed(text, key).equals(proof),
)
