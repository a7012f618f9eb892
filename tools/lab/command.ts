// `ferrule lab`: a network of routers and nodes on this machine, in namespaces of its own. `demo` shows
// Ferrule at work in one; up, status, exec and down are for trying things.
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { execa } from 'execa'
import { UsageError } from '../../src/program/flags.ts'
import { textTable } from '../../src/program/table.ts'
import { missingPackages } from '../setup/packages.ts'
import { applySamples, bringUp, type DemoOptions, runDemo } from './demo.ts'
import { attachLab, Lab } from './lab.ts'
import { describeRouter, lastLines, type Progress, showProgress, title } from './output.ts'
import { saveOwnObjects } from './own-objects.ts'
import { endProcess } from './process.ts'
import { TOPOLOGIES } from './topology.ts'

export const help = `Usage: ferrule lab demo|up|status|exec|down [TOPOLOGY] [flags]

Runs a network of routers and nodes on this machine, in network namespaces of its own. Nothing of it
reaches the machine's interfaces, and "down" removes all of it. Needs root, FRR and BIRD
("npx ferrule setup demo" installs what is missing).

  demo                  bring the demo up, apply the sample objects, show what the routers learned and a layer 2 failover
  up [TOPOLOGY]         bring a lab up and leave it running
  status [TOPOLOGY]     sessions and routes of its routers, and Ferrule's processes
  exec MACHINE -- CMD   run a command on one of its machines (such as vtysh or birdc)
  down [TOPOLOGY]       remove it, whatever state it is in

Topologies: ${[...TOPOLOGIES.keys()].join(', ')} (default demo).

Flags:
  --lab TOPOLOGY   the lab for exec
  --empty          up: apply no sample objects
  --frr-root DIR   run the nodes on the FRR unpacked there
`

const BASE = '/run/ferrule-lab'
/** Starts this program again, from source or from the bundle. */
const SELF = [process.execPath, process.argv[1] ?? '']

export async function run(args: string[], signal: AbortSignal): Promise<number> {
  const { values, positionals } = readArgs(args)
  const [action, ...rest] = positionals
  switch (action) {
    case 'demo':
      return await demo(labOf('demo', values['frr-root'], process.pid), signal)
    case 'up':
      return await up(labOf(rest[0], values['frr-root']), { empty: values.empty, signal })
    case 'status':
      return await status(labOf(rest[0]))
    case 'exec':
      return await exec(labOf(values.lab), rest)
    case 'down':
      return await down(labOf(rest[0]))
    default:
      throw new UsageError(`lab ${action ?? ''}: say demo, up, status, exec or down`)
  }
}

function readArgs(args: string[]) {
  try {
    return parseArgs({
      args,
      allowPositionals: true,
      options: {
        lab: { type: 'string' },
        empty: { type: 'boolean', default: false },
        'frr-root': { type: 'string' },
      },
    })
  } catch (cause) {
    throw new UsageError(`lab: ${(cause as Error).message}`, { cause })
  }
}

/** All that is known of a lab follows from its name, so any process can name it. */
function labOf(name = 'demo', frrRoot?: string, owner?: number): Lab {
  const topology = TOPOLOGIES.get(name)?.()
  if (!topology) {
    throw new UsageError(`there is no topology "${name}": ${[...TOPOLOGIES.keys()].join(', ')}`)
  }
  const prefix = `lab${topology.name.replaceAll('-', '')}`
  const place = { topology, prefix, dir: join(BASE, topology.name) }
  return new Lab({ ...place, frrRoot, ...(owner ? { owner } : {}) })
}

async function demo(lab: Lab, signal: AbortSignal): Promise<number> {
  const why = await whyNotHere([...LAB_NEEDS, 'iputils-ping'])
  if (why) throw new Error(why)
  const progress = showProgress(process.stderr)
  const earlier = await attachLab(lab.dir)
  if (earlier?.owner) throw new Error(`a demo is running already (process ${earlier.owner})`)
  if (earlier) await remove(earlier, progress, { what: 'Removing what an earlier run left' })
  await using _ = {
    [Symbol.asyncDispose]: () => remove(lab, progress, { what: 'Removing all of it' }),
  }
  try {
    await runDemo(optionsOf(lab, signal))
    const stays = process.stdin.isTTY && process.stdout.isTTY
    process.stdout.write(`\n${stays ? whatNext(lab) : ENDS}\n`)
    if (stays) await stopped(signal)
    return 0
  } catch (error) {
    if (signal.aborted) return 130
    // Their logs go with the lab, so what they said last is shown now.
    for (const { name, log } of await lab.processes()) {
      progress.say(`--- ${name}:\n${lastLines(log)}`)
    }
    throw error
  }
}

async function up(lab: Lab, { empty, signal }: { empty: boolean; signal: AbortSignal }) {
  const why = await whyNotHere(LAB_NEEDS)
  if (why) throw new Error(why)
  const options = optionsOf(lab, signal)
  await bringUp(options)
  if (!empty) await applySamples(options)
  process.stdout.write(`The objects are in ${lab.objectsDir}: edit them and watch.\n`)
  return 0
}

async function down(lab: Lab): Promise<number> {
  const { name } = lab.topology
  const found = await attachLab(lab.dir)
  const demo = found?.owner !== undefined && (await isDemo(found.owner)) ? found.owner : undefined
  // Also without its folder: an interrupted start leaves parts behind.
  await remove(lab, showProgress(process.stderr), { what: `Removing the lab "${name}"`, demo })
  if (!found) process.stderr.write(`The lab "${name}" was not up.\n`)
  return 0
}

/** Another process may have the number by now. */
async function isDemo(pid: number): Promise<boolean> {
  const argv = (await readFile(`/proc/${pid}/cmdline`, 'utf8')).split('\0')
  return argv.includes('lab') && argv.includes('demo')
}

/** On a busy machine it takes long to remove the network. */
const DEMO_ENDS_MS = 60_000

async function status(named: Lab): Promise<number> {
  const lab = await mustBeUp(named)
  for (const router of await lab.routers()) {
    process.stdout.write(`${await describeRouter(lab.topology, router)}\n\n`)
  }
  const rows = (await lab.processes()).map(({ name, pid, running }) => [
    name,
    String(pid),
    running ? 'running' : `ended, see ${join(lab.dir, `${name}.log`)}`,
  ])
  process.stdout.write(`${title('Processes')}\n${textTable(['NAME', 'PID', 'STATE'], rows)}\n`)
  return rows.some(([, , state]) => state !== 'running') ? 1 : 0
}

async function exec(named: Lab, [machine, ...argv]: string[]): Promise<number> {
  if (!machine || argv.length === 0) throw new UsageError('lab exec MACHINE -- COMMAND…')
  const lab = await mustBeUp(named)
  // `ferrule` is this program, wherever it is installed.
  const [program, ...rest] = argv
  const [file = '', ...args] = lab.command(
    machine,
    program === 'ferrule' ? [...SELF, ...rest] : argv,
  )
  const { exitCode } = await execa(file, args, { stdio: 'inherit', reject: false })
  return exitCode ?? 1
}

async function mustBeUp({ dir, topology }: Lab): Promise<Lab> {
  const found = await attachLab(dir)
  if (!found) throw new Error(`the lab "${topology.name}" is not up`)
  return found
}

function optionsOf(lab: Lab, signal: AbortSignal): DemoOptions {
  return {
    lab,
    signal,
    progress: showProgress(process.stderr),
    program: SELF,
    print: (text) => process.stdout.write(`${text}\n`),
  }
}

const LAB_NEEDS = ['iproute2', 'frr', 'bird2']

async function whyNotHere(needs: readonly string[]): Promise<string | undefined> {
  if (process.platform !== 'linux') return 'a lab needs Linux: it makes network namespaces'
  if (process.getuid?.() !== 0) return 'a lab needs root: it makes network namespaces'
  const needed = (await missingPackages()).filter((part) => needs.includes(part.package))
  if (needed.length === 0) return undefined
  return `${needed.map((part) => part.package).join(', ')} missing: run "npx ferrule setup demo"`
}

interface Removal {
  readonly what: string
  /** The process of a demo, which removes its lab when it ends. */
  readonly demo?: number | undefined
}

async function remove(lab: Lab, progress: Progress, { what, demo }: Removal): Promise<void> {
  const saved = await saveOwnObjects(lab)
  await progress.step(what, async () => {
    if (demo !== undefined) await endProcess(demo, DEMO_ENDS_MS)
    await lab.down()
  })
  if (saved !== undefined) progress.say(saved)
}

async function stopped(signal: AbortSignal): Promise<void> {
  // Waiting for a signal alone does not keep Node alive: it would leave, and the lab would stay.
  const alive = setInterval(() => {}, 60_000)
  try {
    if (!signal.aborted) await once(signal, 'abort')
  } finally {
    clearInterval(alive)
  }
}

/** Names nothing that is in the network, because the demo removes it now. */
const ENDS =
  'The demo removes its network now, because it does not run in a terminal.\n"npx ferrule lab up" starts the same network, and leaves it running.'

function whatNext({ objectsDir, topology }: Lab): string {
  const router = topology.routers[0]?.name
  const node = topology.nodes[0]?.name
  const tries = [
    [
      `npx ferrule lab exec ${router} -- vtysh -c 'show bgp ipv4 unicast'`,
      'the routes of a router',
    ],
    [`npx ferrule lab exec ${node} -- ferrule status`, 'the sessions of a node'],
    [`edit the objects in ${objectsDir}`, 'then: npx ferrule lab status'],
  ]
  return [
    title('What to try next, in another terminal'),
    ...tries.map(([what = '', why]) => `  ${what.padEnd(64)}${why}`),
    '',
    'All of it stays up until you press Ctrl-C, or until "npx ferrule lab down" from elsewhere.',
  ].join('\n')
}
