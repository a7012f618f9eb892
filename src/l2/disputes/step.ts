// Pure. One step of the table of disputes: an event goes in, effects come out. This file has the rules for changes of
// this node's addresses, interfaces and cluster, and passes frames to claims.ts and ticks to timers.ts.

import { type AddressEntry, type AnsweringLink, canAnswerOn } from '../table.ts'
import { type HeardFrame, hearClaim, hearProbe } from './claims.ts'
import type { DisputeEffect, DisputeTable } from './dispute-table.ts'
import { PROBES } from './probed-machines.ts'
import { runTimers } from './timers.ts'

/** A node that has just come back may still have to learn which addresses it lost. */
export const CALM_AFTER_MS = 5_000
/** When a node with more addresses dies, a probe for each would take longer than it helps. */
const TAKEOVER_PROBES_MAX = 256

export type DisputeEvent =
  /** New and changed entries. */
  | { readonly kind: 'put'; readonly entries: Iterable<AddressEntry> }
  | { readonly kind: 'removed'; readonly addresses: Iterable<string> }
  | { readonly kind: 'link'; readonly link: AnsweringLink }
  | { readonly kind: 'link-gone'; readonly index: number }
  | ({ readonly kind: 'claim' | 'probe' } & HeardFrame)
  /** Says whether all nodes that could answer instead of this one are alive. Until the first such event: no. */
  | { readonly kind: 'nodes'; readonly allAlive: boolean }
  /** Other nodes believed that this one was dead. A claimant may be the node that took an address over. */
  | { readonly kind: 'believed-dead' }
  | { readonly kind: 'tick' }

export interface DisputeStep {
  readonly effects: readonly DisputeEffect[]
  /** When the next tick is due. `Infinity`: not before the next event. */
  readonly nextAt: number
}

export function stepDisputes(table: DisputeTable, event: DisputeEvent, now: number): DisputeStep {
  table.effects = []
  switch (event.kind) {
    case 'put':
      for (const entry of event.entries) putAddress(table, entry, now)
      break
    case 'removed':
      for (const address of event.addresses) removeAddress(table, address)
      break
    case 'link':
      putLink(table, event.link, now)
      break
    case 'link-gone':
      removeLink(table, event.index)
      break
    case 'claim':
      hearClaim(table, event, now)
      break
    case 'probe':
      hearProbe(table, event, now)
      break
    case 'nodes':
      table.calmAt = event.allAlive
        ? Math.min(table.calmAt, now + CALM_AFTER_MS)
        : Number.POSITIVE_INFINITY
      break
    case 'believed-dead':
      excuseClaimants(table, now + CALM_AFTER_MS)
      break
    case 'tick':
      runTimers(table, now)
      break
  }
  return { effects: table.effects, nextAt: table.nextAt }
}

function putAddress(table: DisputeTable, entry: AddressEntry, now: number): void {
  const { text } = entry.address
  if (entry.lastOwner === 'none' || table.unprobed.has(text)) table.unprobed.set(text, entry)
  for (const link of table.links.values()) {
    const dispute = table.find(text, link.index)
    if (dispute) dispute.entry = entry
    if (dispute && !canAnswerOn(entry, link)) table.close(dispute)
    if (entry.lastOwner !== 'living') beginProbing(table, entry, link, now)
  }
}

function removeAddress(table: DisputeTable, address: string): void {
  table.unprobed.delete(address)
  for (const index of table.links.keys()) {
    const dispute = table.find(address, index)
    if (!dispute) continue
    // The claimants may still have the address, so their conflicts do not count as over.
    table.uncontest(dispute)
    table.close(dispute)
  }
}

function putLink(table: DisputeTable, link: AnsweringLink, now: number): void {
  table.links.set(link.index, link)
  for (const dispute of table.rows()) if (dispute.link.index === link.index) dispute.link = link
  for (const entry of table.unprobed.values()) beginProbing(table, entry, link, now)
}

function removeLink(table: DisputeTable, index: number): void {
  table.links.delete(index)
  for (const dispute of table.rows()) {
    if (dispute.link.index !== index) continue
    // When the interface is back, a rival may still have the address.
    if (dispute.state !== 'defending') table.unprobed.set(dispute.entry.address.text, dispute.entry)
    table.close(dispute)
  }
}

/** RFC 5227 §2.1: a host probes an address before it uses it. */
function beginProbing(table: DisputeTable, entry: AddressEntry, link: AnsweringLink, now: number) {
  if (!canAnswerOn(entry, link) || table.find(entry.address.text, link.index)) return
  const isOfDeadNode = entry.lastOwner === 'dead' || entry.lastOwner === 'lost'
  // Only speakers count as an answer for the address of a dead node, so `skipsProbe` leaves that probe on.
  if (isOfDeadNode ? table.uncontested >= TAKEOVER_PROBES_MAX : table.options.skipsProbe) return
  const dispute = table.open({ entry, link }, now)
  table.enter(dispute, 'probing', now)
  dispute.unanswered = entry.lastOwner === 'dead' ? PROBES - 1 : 0
  dispute.probeAt = now
  table.wakeAt(now)
}

function excuseClaimants(table: DisputeTable, until: number): void {
  table.givenBackAt = until
  table.calmAt = Math.max(table.calmAt, until)
  for (const { claimants } of table.rows()) {
    for (const claimant of claimants?.values() ?? []) claimant.excuse(until)
  }
}
