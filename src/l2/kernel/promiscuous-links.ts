// Switches interfaces to promiscuous mode. Some Wi-Fi interfaces answer or drop ARP requests in their firmware, which knows
// only the addresses of the kernel, unless they are promiscuous. The kernel ends the mode when the socket closes.
import { existsSync } from 'node:fs'
import type { AnsweringLink } from '../table.ts'
import { closeSocket, SystemError } from './libc.ts'
import { openRawSocket, setPromiscuous } from './socket.ts'

export type PromiscuousMode = 'wireless' | 'all' | 'none'

export class PromiscuousLinks implements Disposable {
  readonly #mode: PromiscuousMode
  readonly #warn: (message: string) => void
  /** Indexes of interfaces. The kernel forgets deleted ones by itself. */
  #links: ReadonlySet<number> = new Set()
  #fd: number | undefined

  constructor(mode: PromiscuousMode, warn: (message: string) => void) {
    this.#mode = mode
    this.#warn = warn
  }

  setLinks(answering: readonly AnsweringLink[]): void {
    const links = new Set(answering.filter((link) => this.#needs(link)).map(({ index }) => index))
    for (const index of links.difference(this.#links)) this.#set(index, true)
    for (const index of this.#links.difference(links)) this.#set(index, false)
    this.#links = links
  }

  [Symbol.dispose](): void {
    if (this.#fd !== undefined) closeSocket(this.#fd)
  }

  #needs({ name }: AnsweringLink): boolean {
    return this.#mode === 'all' || (this.#mode === 'wireless' && isWireless(name))
  }

  #set(index: number, isPromiscuous: boolean): void {
    this.#fd ??= openRawSocket()
    try {
      setPromiscuous(this.#fd, index, isPromiscuous)
    } catch (error) {
      if (!(error instanceof SystemError)) throw error
      // The interface has just gone, and the message of rtnetlink about it is on its way.
      if (error.code === 'ENODEV') return
      this.#warn(`the kernel refuses promiscuous mode on interface ${index}: ${error.code}`)
    }
  }
}

/** The kernel has this file for every Wi-Fi interface. */
const isWireless = (name: string): boolean => existsSync(`/sys/class/net/${name}/phy80211`)
