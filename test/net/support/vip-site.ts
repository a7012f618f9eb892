// Three nodes with `ferrule vip` and a client on one bridge. The kernels of the nodes and the client are the judges.

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { macOf, type Netns } from '../../../tools/lab/netns.ts'
import { until } from '../../../tools/lab/until.ts'
import { Daemon } from '../../kube/support/daemon.ts'
import { writeApiCertificates } from '../../support/api-server/api-certificates.ts'
import { eventually } from '../../support/harness/eventually.ts'
import { Component } from '../../support/site/component-process.ts'
import { getFrom } from '../../support/site/inside.ts'
import { buildSite } from '../../support/site/site.ts'

export const vipOf = (family: number, host = 10) =>
  family === 4 ? `192.0.2.${host}` : `2001:db8::${host}`
export const apiUrlOf = (address: string) =>
  `https://${address.includes(':') ? `[${address}]` : address}:6443`

/** As in vip-client.ts. */
export const REQUEST_EVERY_MS = 50

export type VipSite = Awaited<ReturnType<typeof openVipSite>>
export type VipNode = VipSite['nodes'][number]

/** Starts no program. `serverOf` returns the command of a node's API server, which runs in the folder of the certificates. */
export const openVipSite = (
  families: readonly number[],
  serverOf = (name: string, _own: string) => [
    process.execPath,
    join(import.meta.dirname, 'vip-server.ts'),
    `${name}.mode`,
  ],
) =>
  buildSite(undefined, async (site) => {
    const { folder, dir } = site
    const addresses = families.map((family) => vipOf(family))
    await writeApiCertificates(dir, addresses)
    const addMachine = (name: string, host: number) => {
      const own = families.map((family) => `${vipOf(family, host)}/${family === 4 ? 24 : 64}`)
      return site.addMachine(name, own, { forwarding: name !== 'client' })
    }
    // One key, as three editors save it.
    const keys = ['0123456789abcdef', '0123456789abcdef\n', '\ufeff0123456789abcdef\r\n']
    const nodes = await Promise.all(
      keys.map(async (key, at) => {
        const name = `n${at + 1}`
        const netns = await addMachine(name, at + 1)
        const own = vipOf(families[0]!, at + 1)
        folder.write(`${name}.secret`, key)
        const args = [
          'vip',
          `--address=${addresses}`,
          `--key-file=${dir}/${name}.secret`,
          `--health-ca=${dir}/ca.crt`,
        ]
        const server = new Daemon({ name: `${name}-server`, dir, netns, argv: serverOf(name, own) })
        const read = (path: string) => getFrom(netns, 7478, path)
        return {
          name,
          netns,
          own,
          host: at + 1,
          args,
          server,
          mac: macOf(name, 'eth0'),
          vip: new Component({ netns, dir, name, args }),
          startServer: () => server.start(async () => true),
          setMode: (mode: string) => folder.write(`${name}.mode`, mode),
          status: async () => JSON.parse(await read('/status.json')),
          metrics: () => read('/metrics'),
        }
      }),
    )
    const client = await addMachine('client', 100)

    /** The one node among these whose kernel has the addresses. */
    async function holder(among = nodes) {
      const held = await Promise.all(among.map(({ netns }) => heldBy(netns, addresses)))
      assert.deepEqual(
        held.filter(({ length }) => length > 0),
        [addresses],
        JSON.stringify(held),
      )
      return among[held.findIndex(({ length }) => length > 0)]!
    }

    /** Waits until these nodes are healthy, know each other and name the true holder. */
    const settled = (among = nodes) =>
      eventually(async () => {
        const found = await holder(among)
        for (const node of among) {
          const { members, holders } = await node.status()
          assert.equal(
            members.filter(({ isHealthy }: { isHealthy: boolean }) => isHealthy).length,
            among.length,
          )
          assert.deepEqual(holders, [found.own])
        }
        return found
        // Three API servers start at once.
      }, 180_000)

    const logs = new Map(
      addresses.map((address) => [address, new ClientLog(join(dir, `client-${address}.log`))]),
    )
    const answers = (address = addresses[0]!) => logs.get(address)!.read()

    /** Waits until the client has this node as its neighbor, and gets ten more answers in a row. */
    async function served({ mac }: { mac: string }) {
      const from = answers().length
      await eventually(async () => {
        assert.match(await client.exec(['ip', 'neigh', 'show', addresses[0]!]), new RegExp(mac))
        assert.equal(
          answers()
            .slice(from)
            .slice(-10)
            .filter(({ isGood }) => isGood).length,
          10,
        )
      })
    }

    return {
      base: site,
      folder,
      dir,
      lan: await site.lan(),
      nodes,
      client,
      addresses,
      addMachine,
      holder,
      settled,
      answers,
      served,
      without: (node: { name: string }) => nodes.filter(({ name }) => name !== node.name),
      async startClient(token = '') {
        for (const address of addresses) {
          const url = `${apiUrlOf(address)}/api/v1/namespaces/default`
          const argv = [
            process.execPath,
            join(import.meta.dirname, 'vip-client.ts'),
            url,
            'ca.crt',
            token,
          ]
          await new Daemon({ name: `client-${address}`, dir, netns: client, argv }).start(
            async () => true,
          )
        }
      },
      /** Waits until the client has made the requests of so many seconds. */
      async askFor(seconds: number) {
        const wanted = answers().length + (1_000 * seconds) / REQUEST_EVERY_MS
        await until('the client has asked', () => answers().length >= wanted, {
          timeoutMs: 180_000,
        })
      },
      /** The failed requests of the family with the most, as a time. */
      lostSince(since: number) {
        const failed = addresses.map((to) =>
          answers(to).filter(({ at, isGood }) => !isGood && at > since),
        )
        return REQUEST_EVERY_MS * Math.max(...failed.map(({ length }) => length))
      },
      /** The longest time without a good answer. */
      gapSince(since: number) {
        const times = [
          since,
          ...answers().flatMap(({ at, isGood }) => (isGood && at > since ? at : [])),
        ]
        return Math.max(...times.map((at, nth) => (times[nth + 1] ?? Date.now()) - at))
      },
      async blockGossip() {
        const table =
          'table inet mute { chain in { type filter hook input priority 0; meta l4proto { tcp, udp } th dport 7947 drop; }; }'
        const all = (rule: string) =>
          Promise.all(nodes.map(({ netns }) => netns.exec(['nft', rule])))
        await all(table)
        return { [Symbol.asyncDispose]: async () => void (await all('delete table inet mute')) }
      },
      /** Adds the ends of the logs to an error. */
      async withLogs(cause: unknown): Promise<never> {
        const logs = nodes.map(
          async ({ name, vip }) => `${name}:\n${(await vip.log().catch(String)).slice(-4_000)}`,
        )
        throw new Error((await Promise.all(logs)).join('\n'), { cause })
      },
    }
  })

export async function heldBy(netns: Netns, addresses: readonly string[]) {
  const shown = await netns.exec(['ip', '-brief', 'address'])
  return addresses.filter((address) => shown.includes(` ${address}/`))
}

/** Parses each line once, so that a long drill does not become the load of the machine. */
class ClientLog {
  readonly #path: string
  readonly #answers: { at: number; isGood: boolean }[] = []
  #bytesRead = 0

  constructor(path: string) {
    this.#path = path
  }

  read() {
    const bytes = readFileSync(this.#path)
    for (const [, at, status] of bytes
      .toString('utf8', this.#bytesRead)
      .matchAll(/^(\d+) (\d+)\n/gm))
      this.#answers.push({ at: Number(at), isGood: status === '200' })
    this.#bytesRead = bytes.lastIndexOf('\n') + 1
    return this.#answers
  }
}
