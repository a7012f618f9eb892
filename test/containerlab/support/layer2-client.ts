// The client on the LAN of the layer 2 topology. It connects to the Service's addresses all the time, and records
// which node's Pod answers.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { execa } from 'execa'
import type { Netns } from '../../../tools/lab/netns.ts'
import { until } from '../../../tools/lab/until.ts'
import type { Fleet } from './fleet.ts'
import { patiently } from './fleet-checks.ts'
import type { Answer } from './tcp-caller.ts'

export interface Layer2Client extends AsyncDisposable {
  readonly addresses: readonly string[]
  /** All answers that the client got, oldest first. The list grows. */
  readonly answers: readonly Answer[]
  /** Waits until a single node answers for an address, and it is not this one. Returns its name. */
  otherThan(address: string, node: string): Promise<string>
  /**
   * Waits until a single node answers for an address, and it is `node` if given. Returns its name. The client
   * first removes its neighbor entry: a node that was wrongly taken for dead does not announce that it still
   * has the address.
   */
  owner(address: string, node?: string): Promise<string>
  /** The longest time without an answer after `since`. */
  longestGapMs(address: string, since: number): number
}

/** Enough answers in a row from one node to call it the owner. */
const STEADY = 20

export async function openLayer2Client(fleet: Fleet): Promise<Layer2Client> {
  await using stack = new AsyncDisposableStack()
  const addresses = await addressesOfService(fleet)
  const answers: Answer[] = []
  const client = fleet.lab.netns('client')
  run(stack, client, ['tcp-caller.ts', ...addresses], (line) =>
    answers.push(JSON.parse(line) as Answer),
  )
  const stop = stack.move()
  const of = (address: string, from = 0) =>
    answers.slice(from).filter((one) => one.address === address)
  return {
    addresses,
    answers,
    otherThan: (address, node) =>
      patiently(async () => {
        const owner = steadyOwner(of(address))
        assert.notEqual(owner, node, `node that answers for ${address}`)
        return owner
      }),
    owner: (address, node) =>
      patiently(async () => {
        const since = answers.length
        await client.exec(['ip', 'neigh', 'flush', 'to', address, 'dev', 'eth0'])
        const enough = () => of(address, since).length >= STEADY
        await until(`answers for ${address}`, enough, { timeoutMs: 30_000 })
        const owner = steadyOwner(of(address, since))
        if (node !== undefined) assert.equal(owner, node, `node that answers for ${address}`)
        return owner
      }),
    longestGapMs(address, since) {
      const times = of(address).map(({ at }) => at)
      const gaps = times.slice(1).map((at, index) => (at < since ? 0 : at - times[index]!))
      return Math.max(0, ...gaps)
    },
    [Symbol.asyncDispose]: () => stop.disposeAsync(),
  }
}

function steadyOwner(answers: readonly Answer[]): string {
  const last = answers.slice(-STEADY)
  assert.equal(last.length, STEADY, 'number of answers')
  const [owner = 'nobody', ...others] = new Set(last.map(({ from }) => from))
  assert.deepEqual(others, [], `nodes that answer besides ${owner}`)
  return owner
}

/** The addresses that the controller assigned. */
async function addressesOfService({ server }: Fleet): Promise<string[]> {
  return await patiently(async () => {
    const { status } = JSON.parse(await server.kubectl('get', 'service', 'web', '--output=json'))
    const ingress = status.loadBalancer.ingress as { ip: string }[]
    assert.equal(ingress.length, 2)
    return ingress.map(({ ip }) => ip)
  })
}

function run(
  stack: AsyncDisposableStack,
  netns: Netns,
  [script = '', ...args]: readonly string[],
  onLine: (line: string) => void,
): void {
  const program = [process.execPath, join(import.meta.dirname, script), ...args]
  const [file = '', ...argv] = netns.command(program)
  const child = execa(file, argv, { stderr: 'inherit', buffer: false, reject: false })
  createInterface({ input: child.stdout }).on('line', onLine)
  stack.defer(async () => {
    child.kill('SIGTERM')
    await child
  })
}
