// Looks five times a second whether a node's kernel has one route that its FRR learns, and says how long it was missing.
// `ip monitor` cannot say this: the kernel reports no route that goes with its next hop.
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import type { Netns } from '../../../tools/lab/netns.ts'

interface Look {
  readonly at: number
  readonly isThere: boolean
}

export class RouteWatch implements AsyncDisposable {
  readonly #looks: Look[] = []
  readonly #child: ChildProcess

  constructor(netns: Netns, prefix: string) {
    const look = `echo "found $(ip -4 route show ${prefix} proto bgp)"`
    const argv = netns.command(['sh', '-c', `while ${look}; do sleep 0.2; done`])
    const [file = '', ...args] = argv
    this.#child = spawn(file, args, { stdio: ['ignore', 'pipe', 'inherit'] })
    createInterface(this.#child.stdout!).on('line', (line) => {
      // A route with several next hops takes several lines.
      if (line.startsWith('found'))
        this.#looks.push({ at: Date.now(), isThere: line.includes(prefix) })
    })
  }

  /** The time since `from` between each look without the route and the next look, in milliseconds. */
  missingSince(from: number): number {
    const looks = this.#looks.filter(({ at }) => at >= from)
    if (looks.length === 0) throw new Error('nobody has looked for the route')
    return looks.reduce((ms, { at, isThere }, index) => {
      const until = looks[index + 1]?.at ?? at
      return isThere ? ms : ms + until - at
    }, 0)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const gone = once(this.#child, 'exit')
    if (this.#child.kill()) await gone
  }
}
