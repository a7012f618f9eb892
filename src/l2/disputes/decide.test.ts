import assert from 'node:assert/strict'
import { test } from 'node:test'
import { address } from '../../net/address.ts'
import { RANK_BYTES } from '../layer2.ts'
import { addressEntryOf } from '../table.ts'
import { type Dispute, decideOnLan, type Rival } from './decide.ts'
import { type Tenure, withTenure } from './rank.ts'

const NOW = 100_000
const OWNER: Dispute = {
  entry: addressEntryOf({ address: address('192.0.2.1'), interfaces: [], slot: 0, sinceMs: 0 }),
  link: { index: 2, name: 'eth0', mac: 5, arp: true, linkLocal: undefined },
  rivals: [],
  isAnswering: true,
  isNew: false,
  cameLaterUntil: 0,
  probesLeft: 0,
  misled: undefined,
  defendedAt: 0,
}
const MACHINE: Rival = {
  mac: 9,
  rank: undefined,
  presence: 'present',
  since: 0,
  answeredAt: NOW,
  claimedAt: NOW,
  defenses: 0,
}
const NEW = { isAnswering: false, isNew: true, probesLeft: 3 }

const rankOf = (order: number, tenure: Partial<Tenure> = {}) =>
  withTenure(new Uint8Array(RANK_BYTES).fill(order, 1), {
    cameLater: false,
    isSilent: false,
    sinceSeconds: 50,
    cluster: 1,
    ...tenure,
  })

interface Facts extends Partial<Dispute> {
  readonly isStalled?: boolean
  /** The rival's broadcast was the last one, so long ago. */
  readonly misledMs?: number
}

const CASES: [string, Facts, Partial<Rival> | undefined, string][] = [
  ['no rival', {}, undefined, 'announce owner'],
  ['a new address', NEW, undefined, 'probe unprobed'],
  ['its probes have passed', { ...NEW, probesLeft: 0 }, undefined, 'announce owner'],
  ['it answers, and probes after a loss', { probesLeft: 1 }, undefined, 'announce owner'],
  ['a machine that has only claimed', {}, { presence: 'unknown' }, 'announce owner'],
  [
    'a machine that has left, 1 s after a defense',
    { misledMs: 5, defendedAt: NOW - 1_000 },
    { presence: 'absent' },
    'announce misled',
  ],
  [
    'a worse speaker, 1 s after a defense',
    { misledMs: 500, defendedAt: NOW - 1_000 },
    { rank: rankOf(9) },
    'announce misled',
  ],
  [
    'the same rank, an older tenure, and a higher MAC',
    {},
    { rank: rankOf(5, { sinceSeconds: 1 }) },
    'announce owner',
  ],
  [
    'a worse speaker that names no cluster',
    {},
    { rank: rankOf(9, { cluster: 0, sinceSeconds: 1 }) },
    'announce owner',
  ],
  [
    'an older cluster whose mark differs in a high byte',
    {},
    { rank: rankOf(9, { cluster: 0x1_00_01, sinceSeconds: 1 }) },
    'silent hadItFirst',
  ],
  ['a switch may have answered', NEW, { presence: 'unknown' }, 'probe uncheckedRival'],
  ['a machine has a new address', NEW, {}, 'silent hadItFirst'],
  ['the first machine returns', { cameLaterUntil: NOW + 1 }, {}, 'silent hadItFirst'],
  ['it returns too late', { cameLaterUntil: NOW }, {}, 'answer contested'],
  ['MetalLB takes over in a stall', { isStalled: true }, { since: NOW }, 'silent stalled'],
  ['no node takes over in a stall', { isStalled: true }, undefined, 'announce owner'],
  ['a better speaker', {}, { rank: rankOf(1) }, 'silent betterSpeaker'],
  ['the same rank, and a lower MAC', {}, { rank: rankOf(5), mac: 1 }, 'silent betterSpeaker'],
  ['the same rank, and a higher MAC', {}, { rank: rankOf(5) }, 'announce owner'],
  [
    'a better speaker whose frame has no tenure',
    {},
    { rank: rankOf(1).fill(0, RANK_BYTES) },
    'silent betterSpeaker',
  ],
  ['a move may be under way', {}, { rank: rankOf(1), since: NOW }, 'answer challenged'],
  ['a deaf speaker', { misledMs: 5 }, { rank: rankOf(1), presence: 'absent' }, 'announce misled'],
  ['a worse speaker, just now', { misledMs: 499 }, { rank: rankOf(9) }, 'answer paced'],
  [
    'a worse member of ferrule vip',
    { misledMs: 5, entry: { ...OWNER.entry, kernelMacs: [] } },
    { rank: rankOf(9) },
    'announce misled',
  ],
  ['a worse speaker', { misledMs: 500 }, { rank: rankOf(9) }, 'announce misled'],
  [
    'a speaker of a smaller ring',
    { misledMs: 5 },
    { rank: rankOf(1).fill(1, 0, 1) },
    'announce misled',
  ],
  [
    'a machine, 9 s after a defense',
    { misledMs: 500, defendedAt: NOW - 9_000 },
    {},
    'answer paced',
  ],
  ['a machine, after two defenses', { misledMs: 60_000 }, { defenses: 2 }, 'answer paced'],
  [
    'an older cluster',
    {},
    { rank: rankOf(9, { cluster: 2, sinceSeconds: 49 }) },
    'silent hadItFirst',
  ],
  [
    'a younger cluster',
    {},
    { rank: rankOf(1, { cluster: 2, sinceSeconds: 51 }) },
    'announce owner',
  ],
  [
    'a cluster that waited',
    {},
    { rank: rankOf(1, { cluster: 2, sinceSeconds: 1, cameLater: true }) },
    'announce owner',
  ],
]

for (const [name, { isStalled = false, misledMs, ...facts }, other, expected] of CASES) {
  test(`${name}: ${expected}`, () => {
    const rivals = other ? [{ ...MACHINE, ...other }] : []
    const misled = misledMs === undefined ? undefined : { at: NOW - misledMs, by: rivals[0] }
    const { action, because } = decideOnLan(
      { ...OWNER, ...facts, rivals, misled },
      { rank: rankOf(5), isStalled },
      NOW,
    )
    assert.equal(`${action} ${because}`, expected)
  })
}
