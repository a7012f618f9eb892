// Drill: handover. The hand-over as a guest on its node: beside the administrator's nft, in a bug report, and when it is removed.
// The speakers have the nft of the image, and start over the rules of the last release.
import assert from 'node:assert/strict'
import { globSync, readFileSync, writeFileSync } from 'node:fs'
import { after, before, suite, test } from 'node:test'
import { keysIn } from '../../src/handover/offer.ts'
import { parseStoredNodes } from '../../src/handover/rules/stored-nodes.ts'
import { NODES } from '../nodes/support/network.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { MAIN } from '../support/repository/program.ts'
import { unpackLastRelease } from '../support/repository/release.ts'
import { read } from '../support/repository/source.ts'
import {
  allReady,
  assertAlive,
  movedTalks,
  nft,
  skip,
  streamThrough,
  timeout,
} from './support/handover-checks.ts'
import { type HandoverSite, openHandoverSite, ROUTED } from './support/handover-site.ts'
import { folderOfNft, NFT_SUITES } from './support/other-nft.ts'

suite('beside the administrator', { skip }, () => {
  let site: HandoverSite
  const files = temporaryFolder()
  const n2 = () => site.nodes.n2.netns

  before(async () => {
    const entry = await unpackLastRelease(files.path('release'))
    const prefix = ['env', `PATH=${await folderOfNft(NFT_SUITES['1.1.3'])}:${process.env.PATH}`]
    site = await openHandoverSite(
      ['--handover=10m'],
      { n1: prefix, n2: prefix, n3: prefix },
      { hasRacks: true, hasUdp: true, entry },
    )
    await allReady(site)
    for (const name of NODES) {
      await site.nodes[name].speaker.kill('SIGTERM')
      await site.nodes[name].speaker.start(MAIN)
    }
    await allReady(site)
  })
  after(async () => {
    await site?.[Symbol.asyncDispose]()
    files[Symbol.dispose]()
  })

  for (const [at, [version, debian]] of Object.entries(NFT_SUITES).entries()) {
    test(`nft ${version} lists, edits, saves and loads the ruleset`, { timeout }, async () => {
      const program = `${await folderOfNft(debian)}/nft`
      const load = (input: string, netns = n2()) => {
        writeFileSync(files.path('input'), `${input}\n`)
        return netns.exec([program, '-f', files.path('input')])
      }
      const stream = await streamThrough(site, 'n3', ROUTED.v6, 20_000 + at)
      const talks = await movedTalks(site, 'n3', 'n2')
      await assertAlive(talks)
      await load('table inet wall { set banned { typeof ip saddr; }; }')
      await n2().exec([program, 'add element inet wall banned { 203.0.113.9 }'])
      const saved = `flush ruleset\n${await n2().exec([program, 'list ruleset'])}\n`
      assert.match(
        saved,
        /map tcp_owners \{[^}]*elements.*203\.0\.113\.9|203\.0\.113\.9.*map tcp_owners/s,
      )
      // At a boot, the interfaces do not exist yet.
      await load(saved, await site.net.addNetns(`boot${at}`))
      const repair = await site.nodes.n2.speaker.tells(/tables are gone or replaced/)
      await load(saved)
      await assertAlive(talks)
      await repair.line()
      await assertAlive(talks)
      assert.equal(await stream.send(), 'n3')
    })
  }

  test('must-gather has the rules, and no part of a secret', { timeout }, async () => {
    const dir = files.path('gathered')
    await n2().exec([process.execPath, MAIN, 'must-gather', '--node', '--dir', dir])
    const textOf = (pattern: string) =>
      globSync(`${dir}/${pattern}`)
        .map((path) => readFileSync(path, 'utf8'))
        .join()
    const rules = textOf('node/network/handover.nft')
    assert.match(rules, /table ip ferrule.*chain verify.*table ip6 ferrule/s)
    const stored = parseStoredNodes(await nft(n2(), 'list set ip ferrule stored'))
    assert.equal(stored.length, NODES.length)
    const inAnyBase = (value: number) => `\\b(${value}|0x0*${value.toString(16)})\\b`
    for (const { secret } of stored) {
      const { signature, vni, tunnelMac } = keysIn(secret)
      const inAddress = `ff:fe${secret.slice(18, 20)}:${Number.parseInt(secret.slice(20), 16).toString(16)}`
      assert.doesNotMatch(
        textOf('**/*.*'),
        new RegExp([secret, tunnelMac, inAddress, inAnyBase(vni)].join('|')),
      )
      // Other lines may have such a short number by chance.
      const signing = rules.match(/(tcp window|udp length) .*?(?= meta mark|$)/gm)!.join()
      assert.doesNotMatch(signing, new RegExp(signature.map(inAnyBase).join('|')))
    }
  })

  test('the command of the manual removes all that the hand-over has added', {
    timeout,
  }, async () => {
    const [command] = /nft delete table ip ferrule[^`\n]*/.exec(
      read('docs/operations/hand-over.md'),
    )!
    await site.nodes.n2.speaker.kill('SIGTERM')
    await n2().exec(['sh', '-c', command])
    const left = await n2().exec([
      'sh',
      '-ec',
      'nft list ruleset; ip address; ip route show table all; ip neighbor',
    ])
    assert.doesNotMatch(left, /ferrule|255\.254\.|127\.79\./)
    await assertAlive(await movedTalks(site, 'n2', 'n2'))
  })
})
