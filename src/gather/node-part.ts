// Gathers the state of one node without the API server: FRR over its sockets, files of FRR, the speaker's
// pages on loopback, and the links, addresses, routes and hand-over of the kernel. A source that hangs or is
// missing becomes a line of the index and does not hold up the others.
import { open } from 'node:fs/promises'
import { release } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import { Vty } from '../frr/daemons/vty.ts'
import { runProgram } from '../handover/programs.ts'
import { describe } from '../net/describe.ts'
import { askLoopback, FOLDER_PORT } from '../process/loopback.ts'
import { versionAndCommit } from '../program/commit.ts'
import { type Collection, type KeptPart, LIMITS } from './collection.ts'
import { FRR_COMMANDS, FRR_FILES, fileOfCommand } from './frr-part.ts'
import { gatherHandover, withoutTunnelKeys } from './handover-part.ts'

export interface NodePartOptions {
  readonly frrRunDir: string
  readonly frrConfigDir: string
  readonly healthProbePort: number
  /** A log file to include; empty: none. In containers the logs go to standard output. */
  readonly logFile: string
}

/** A busy daemon of FRR may take so long to answer. */
const SILENCE_MS = 5_000
const PROGRAM_MS = 10_000
/** Longer answers would take memory that the speaker in the same container needs. */
const ANSWER_MAX = 2 * LIMITS.fileBytes

export async function gatherNode(files: Collection, options: NodePartOptions): Promise<void> {
  const { frrConfigDir } = options
  files.addText('node/versions.txt', versions(), 'versions of Ferrule, Node.js and the kernel')
  // Files with passwords come first, so that the redactor knows the passwords in all later files.
  for (const [name, about] of FRR_FILES) {
    await addFile(files, `node/frr/${name}`, join(frrConfigDir, name), about)
  }
  if (options.logFile !== '') {
    await addFile(files, 'node/log.txt', options.logFile, 'the end of the log file', 'tail')
  }
  await Promise.all([
    gatherFrr(files, options),
    gatherSpeaker(files, options),
    gatherKernel(files),
    gatherHandover(files, 'node/network', (args) => runProgram('nft', args)),
  ])
}

const versions = (): string =>
  `ferrule ${versionAndCommit()}\nnode ${process.version}\nkernel ${release()} ${process.arch}\n`

async function addFile(
  files: Collection,
  path: string,
  from: string,
  about: string,
  keep: KeptPart = from.endsWith('.log') ? 'tail' : 'head',
): Promise<void> {
  const read = async () => files.addText(path, await readBounded(from, keep), about, keep)
  await files.try(path, read, explainMissing(from))
}

const explainMissing = (what: string) => (error: unknown) =>
  (error as NodeJS.ErrnoException).code === 'ENOENT' ? `there is no ${what}` : describe(error)

/** A log may be larger than the memory of a container. */
async function readBounded(path: string, keep: KeptPart): Promise<string> {
  await using file = await open(path)
  const { size } = await file.stat()
  // Read a little more than fits, so that the collection sees the cut and notes it in the file.
  const length = Math.min(size, LIMITS.fileBytes + 4096)
  const buffer = Buffer.alloc(length)
  const { bytesRead } = await file.read(buffer, 0, length, keep === 'tail' ? size - length : 0)
  return buffer.toString('utf8', 0, bytesRead)
}

async function gatherFrr(files: Collection, { frrRunDir }: NodePartOptions): Promise<void> {
  const daemons = [...new Set(FRR_COMMANDS.flatMap((command) => command.daemons))]
  // Ask all daemons at once, so that one that hangs does not hold up the others.
  await Promise.all(daemons.map((daemon) => gatherDaemon(files, frrRunDir, daemon)))
}

async function gatherDaemon(files: Collection, runDir: string, daemon: string): Promise<void> {
  const commands = FRR_COMMANDS.filter(({ daemons }) => daemons.includes(daemon))
  const ask = async () => {
    await using vty = await Vty.open(join(runDir, `${daemon}.vty`), { silenceMs: SILENCE_MS })
    await vty.request('enable')
    for (const { command, about } of commands) {
      const path = `node/frr/${daemon}/${fileOfCommand(command)}`
      const { status, text } = await vty.request(command)
      if (status === 0) files.addText(path, text, `${about} (${command})`)
      else files.miss(path, `${daemon} rejected "${command}" (status ${status}): ${text.trim()}`)
    }
  }
  await files.try(`node/frr/${daemon}/`, ask)
}

const PAGES = [
  ['/plan.json', 'announcements of this node, with the reason for each Service'],
  ['/status.json', 'status report of this node'],
  ['/metrics', 'metrics of the speaker'],
] as const

async function gatherSpeaker(
  files: Collection,
  { healthProbePort: port }: NodePartOptions,
): Promise<void> {
  for (const [path, about] of PAGES) {
    const file = `node/speaker${path.endsWith('.json') ? path : `${path}.txt`}`
    const ask = async () => {
      const text = await askLoopback({ port, elsePort: FOLDER_PORT, path, bytesMax: ANSWER_MAX })
      const { redactor } = files
      files.add(file, path.endsWith('.json') ? redactor.json(text) : redactor.text(text), about)
    }
    await files.try(file, ask)
  }
}

/** File, description, and arguments of `ip`. */
const IP_COMMANDS = [
  ['links', 'links', ['-d', 'link', 'show']],
  ['addresses', 'addresses', ['address', 'show']],
  ['routes', 'IPv4 routes of all tables', ['-4', 'route', 'show', 'table', 'all']],
  ['routes6', 'IPv6 routes of all tables', ['-6', 'route', 'show', 'table', 'all']],
  ['rules', 'routing rules', ['rule', 'show']],
  ['neighbours', 'ARP and NDP entries', ['neighbour', 'show']],
] as const

async function gatherKernel(files: Collection): Promise<void> {
  for (const [name, about, args] of IP_COMMANDS) {
    const file = `node/network/${name}.json`
    const run = async () => {
      const { stdout } = await execa('ip', ['-j', ...args], {
        timeout: PROGRAM_MS,
        maxBuffer: ANSWER_MAX,
        stdin: 'ignore',
      })
      files.addText(file, `${withoutTunnelKeys(stdout)}\n`, `${about} (ip ${args.join(' ')})`)
    }
    await files.try(file, run, explainMissing('program ip'))
  }
}
