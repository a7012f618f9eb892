// Joins the solicited-node multicast groups of the IPv6 addresses (RFC 4291 §2.7.1). The packet socket would
// receive frames of any group, but switches that snoop MLD and filters of physical interfaces pass only groups that
// a host has joined. The kernel searches all memberships for each new one, so this file joins them in slices.
import { readU32 } from '../wire/bytes.ts'
import { solicitedNodeGroup } from '../wire/ndp.ts'
import { closeSocket, SystemError } from './libc.ts'
import { type GroupMembership, openGroupSocket, setMembership } from './socket.ts'

/** System calls before the event loop gets a turn to answer requests. */
const SLICE_CALLS = 64

interface GroupSocket {
  readonly fd: number
  groups: number
  /** The kernel limits the memory of one socket. Further groups need another socket. */
  isFull: boolean
}

interface MulticastGroup {
  readonly bytes: Uint8Array
  /** Number of addresses in the group: all addresses with the same last three bytes share it. */
  users: number
  /** Index of an interface → the socket that joined the group there. */
  readonly joined: Map<number, GroupSocket>
}

export class MulticastGroups implements Disposable {
  readonly #warn: (message: string) => void
  readonly #groups = new Map<number, MulticastGroup>()
  /** Groups whose memberships may have to change. */
  readonly #pending = new Set<number>()
  /** Groups that the kernel rejected. `setLinks` tries them again, and each dump of the links calls it. */
  readonly #rejected = new Set<number>()
  readonly #warnings = new Set<string>()
  readonly #sockets: GroupSocket[] = []
  #links: ReadonlySet<number> = new Set()
  #work: NodeJS.Immediate | undefined

  constructor(warn: (message: string) => void) {
    this.#warn = warn
  }

  addAddress(address: Uint8Array): void {
    const key = groupKeyOf(address)
    const group = this.#groups.get(key)
    if (group) group.users += 1
    else {
      this.#groups.set(key, { bytes: solicitedNodeGroup(address), users: 1, joined: new Map() })
    }
    this.#schedule(key)
  }

  removeAddress(address: Uint8Array): void {
    const key = groupKeyOf(address)
    const group = this.#groups.get(key)
    if (!group) return
    group.users -= 1
    this.#schedule(key)
  }

  /** `indexes` are those of the interfaces on which to join the groups. */
  setLinks(indexes: readonly number[]): void {
    const links = new Set(indexes)
    const isSame = links.symmetricDifference(this.#links).size === 0
    this.#links = links
    for (const key of isSame ? this.#rejected : this.#groups.keys()) this.#schedule(key)
    this.#rejected.clear()
  }

  /** The kernel leaves the groups of a socket when the socket closes. */
  [Symbol.dispose](): void {
    clearImmediate(this.#work)
    for (const { fd } of this.#sockets.splice(0)) closeSocket(fd)
  }

  #schedule(key: number): void {
    this.#pending.add(key)
    this.#work ??= setImmediate(() => this.#workOnSlice())
  }

  #workOnSlice(): void {
    this.#work = undefined
    let callsLeft = SLICE_CALLS
    for (const key of this.#pending) {
      if (callsLeft <= 0) break
      this.#pending.delete(key)
      callsLeft -= this.#update(key)
    }
    if (this.#pending.size > 0) this.#work = setImmediate(() => this.#workOnSlice())
  }

  /** Joins and leaves the group where needed, and returns the number of system calls. */
  #update(key: number): number {
    const group = this.#groups.get(key)
    if (!group) return 0
    const wanted = group.users > 0 ? this.#links : new Set<number>()
    const surplus = [...group.joined.keys()].filter((index) => !wanted.has(index))
    const missing = [...wanted].filter((index) => !group.joined.has(index))
    for (const index of surplus) this.#leave(group, index)
    for (const index of missing) {
      if (!this.#join(group, index)) this.#rejected.add(key)
    }
    if (group.users === 0) this.#groups.delete(key)
    return surplus.length + missing.length
  }

  #join(group: MulticastGroup, index: number): boolean {
    const socket = this.#sockets.find(({ isFull }) => !isFull) ?? this.#openSocket()
    const rejected = this.#trySetMembership(socket, 'join', { group: group.bytes, index })
    if (rejected === undefined) {
      group.joined.set(index, socket)
      socket.groups += 1
      return true
    }
    // If even an empty socket has no room for the group, another socket has none either.
    if (rejected === 'ENOMEM' && socket.groups > 0) {
      socket.isFull = true
      return this.#join(group, index)
    }
    this.#warnOnce('join', index, rejected)
    return false
  }

  #leave(group: MulticastGroup, index: number): void {
    const socket = group.joined.get(index)!
    group.joined.delete(index)
    socket.groups -= 1
    socket.isFull = false
    const rejected = this.#trySetMembership(socket, 'leave', { group: group.bytes, index })
    if (rejected !== undefined) this.#warnOnce('leave', index, rejected)
  }

  /** Returns the name of the error, or undefined on success. */
  #trySetMembership(
    { fd }: GroupSocket,
    action: 'join' | 'leave',
    membership: GroupMembership,
  ): string | undefined {
    try {
      setMembership(fd, action, membership)
      return undefined
    } catch (error) {
      if (error instanceof SystemError) return error.code
      throw error
    }
  }

  /** An interface that has just gone needs no warning: the message of rtnetlink about it is on its way. */
  #warnOnce(action: 'join' | 'leave', index: number, code: string): void {
    if (code === 'ENODEV' || code === 'EADDRNOTAVAIL') return
    const warning = `the kernel refuses to ${action} a multicast group on interface ${index}: ${code}`
    if (!this.#warnings.has(warning)) this.#warn(warning)
    this.#warnings.add(warning)
  }

  #openSocket(): GroupSocket {
    const socket = { fd: openGroupSocket(), groups: 0, isFull: false }
    this.#sockets.push(socket)
    return socket
  }
}

/** The last three bytes of an address determine its group. */
const groupKeyOf = (address: Uint8Array): number => readU32(address, 12) & 0xff_ffff
