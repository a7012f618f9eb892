// Asks FRR's vtysh whether users' lines fit FRR's grammar, before a daemon gets them. Each run costs 30 to 60 ms of CPU.

import { once } from 'node:events'
import { constants } from 'node:fs'
import { access, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { createServer, type Server } from 'node:net'
import { tmpdir, userInfo } from 'node:os'
import { join } from 'node:path'
import { whyNoConfiguration } from '../../config/raw-text/commands.ts'
import { answerWithoutSecrets } from '../../config/raw-text/masks.ts'

export interface VtyshOptions {
  readonly runDir: string
  readonly configDir?: string
  /** Directory of an unpacked FRR, if not the machine's own. The paths above are inside it. */
  readonly root?: string | undefined
  readonly signal?: AbortSignal | undefined
}

export interface SyntaxProblem {
  /** Line number in the checked text, from 1. */
  readonly line: number
  /** The reason, with the line but without a password. */
  readonly text: string
}

const TIMEOUT_MS = 30_000
const PROBLEM = /^line (\d+): (.*)$/

/** For example `10.7.1`. Undefined if this machine has no vtysh. */
export async function vtyshVersion(root?: string): Promise<string | undefined> {
  const { stdout } = await runVtysh(['--help'], { root })
  return /\(version ([^)\s]+)\)/.exec(stdout ?? '')?.[1]
}

/** Checks grammar only: a misspelled address passes as the name of a peer group. */
export async function checkSyntax(text: string, options: VtyshOptions): Promise<SyntaxProblem[]> {
  const { runDir, configDir } = options
  const { checked, rejected } = withoutCommands(text)
  await using scratch = await writeScratch(checked, options.root)
  const dirs = ['--vty_socket', runDir, ...(configDir ? ['--config_dir', configDir] : [])]
  const result = await runVtysh([...dirs, '-C', '-f', scratch.file], options)
  const lines = checked.split('\n')
  const problems = `${result.stdout}\n${result.stderr}`.split('\n').flatMap((printed) => {
    const [, line, message] = PROBLEM.exec(printed) ?? []
    if (line === undefined) return []
    const written = plain(lines[Number(line) - 1] ?? '')
    return [{ line: Number(line), text: answerWithoutSecrets(plain(message!), written) }]
  })
  if (problems.length === 0 && result.failed) throw failureOf(result, text)
  return [...rejected, ...problems].sort((a, b) => a.line - b.line)
}

const OWN_DAEMONS = ['zebra', 'mgmtd', 'bgpd', 'bfdd', 'staticd']
const OTHER_DAEMONS = [
  ...['babeld', 'eigrpd', 'fabricd', 'isisd', 'ldpd', 'nhrpd', 'ospfd', 'ospf6d', 'pathd'],
  ...['pbrd', 'pimd', 'pim6d', 'ripd', 'ripngd', 'sharpd', 'vrrpd'],
]

/**
 * Finds the lines for daemons that the speaker does not configure, in a text that passed `checkSyntax`. vtysh knows the grammar of all
 * daemons, and shows only by sending a line which of them takes it. So it sends the text to sockets that stand in for them.
 */
export async function checkDaemons(
  text: string,
  options: Pick<VtyshOptions, 'root' | 'signal'> = {},
): Promise<SyntaxProblem[]> {
  const { root = '' } = options
  await using scratch = await writeScratch(withoutCommands(text).checked, root)
  const { dir, file } = scratch
  // Otherwise vtysh asks PAM.
  await writeFile(join(root, dir, 'vtysh.conf'), `username ${userName()} nopassword\n`)
  await using servers = new AsyncDisposableStack()
  const received = new Map<string, Set<string>>()
  for (const daemon of [...OWN_DAEMONS, ...OTHER_DAEMONS]) {
    const lines = new Set<string>()
    received.set(daemon, lines)
    await once(servers.use(standIn(lines)).listen(join(root, dir, `${daemon}.vty`)), 'listening')
  }
  // A newer vtysh starts a process for each daemon, which a signal would not end.
  const { stdout: help } = await runVtysh(['--help'], options)
  const alone = help.includes('--no-fork') ? ['--no-fork'] : []
  const args = [...alone, '--vty_socket', dir, '--config_dir', dir, '-f', file]
  const result = await runVtysh(args, options)
  if (result.failed) throw failureOf(result, text)
  return text.split('\n').flatMap((written, at) => {
    const takes = (daemon: string) => received.get(daemon)!.has(written.trim())
    const other = OWN_DAEMONS.some(takes) ? undefined : OTHER_DAEMONS.find(takes)
    // The line that opens the context says enough.
    if (other === undefined || /^\s*(?:exit|quit)/.test(written)) return []
    return [{ line: at + 1, text: `it is for ${other}, and Ferrule runs no such daemon` }]
  })
}

function userName(): string {
  try {
    return userInfo().username
  } catch (cause) {
    throw new Error('vtysh needs a user that /etc/passwd knows', { cause })
  }
}

/** A command ends with a NUL, and four NULs report success. */
const standIn = (lines: Set<string>): Server =>
  createServer((socket) => {
    let rest = ''
    // vtysh reports a broken connection itself.
    socket.on('error', () => socket.destroy())
    socket.setEncoding('utf8').on('data', (chunk: string) => {
      const commands = (rest + chunk).split('\0')
      rest = commands.pop()!
      for (const command of commands) lines.add(command.trim())
      socket.write(Buffer.alloc(4 * commands.length))
    })
  })

function failureOf(result: Awaited<ReturnType<typeof runVtysh>>, text: string): Error {
  if (result.timedOut || result.isCanceled) return new Error('vtysh took too long')
  const said = text
    .split('\n')
    .map(plain)
    .reduce(answerWithoutSecrets, plain(result.stderr ?? ''))
  return new Error(`vtysh failed: ${result.code ?? said}`)
}

async function runVtysh(
  args: readonly string[],
  { root, signal }: Pick<VtyshOptions, 'root' | 'signal'>,
) {
  const [program = '', ...rest] = [...(root ? ['chroot', root] : []), 'vtysh', ...args]
  // On demand: most processes never run a program, and the library takes memory.
  const { execa } = await import('execa')
  return await execa(program, rest, {
    reject: false,
    timeout: TIMEOUT_MS,
    ...(signal && { cancelSignal: signal }),
    // No pager, and no entry in the user's history.
    env: { VTYSH_PAGER: 'cat', VTYSH_HISTFILE: '/dev/null' },
    stdin: 'ignore',
  })
}

/** `% Unknown command[59]:  set foo` → `Unknown command: set foo`. */
const plain = (text: string): string =>
  text
    .replace(/^% ([A-Za-z ]+)(?:\[\d+\])?/, '$1')
    .replace(/\s+/g, ' ')
    .trim()

/** Leaves out, and rejects, the lines that vtysh would run. The numbers of the other lines stay. */
function withoutCommands(text: string): { checked: string; rejected: SyntaxProblem[] } {
  const lines = text.split('\n')
  const rejected = lines.flatMap((written, at): SyntaxProblem[] => {
    const why = whyNoConfiguration(written)
    return why === undefined ? [] : [{ line: at + 1, text: why }]
  })
  for (const { line } of rejected) lines[line - 1] = '!'
  return { checked: lines.join('\n'), rejected }
}

/** Both paths are inside FRR's root directory. */
interface Scratch extends AsyncDisposable {
  readonly dir: string
  readonly file: string
}

/** vtysh cannot read from a socket, which Node gives a child as its input. Only this user may read the file, because it may hold passwords. */
async function writeScratch(text: string, root = ''): Promise<Scratch> {
  const made = await mkdtemp(join(root, root ? '/tmp' : await writableDir(), 'frr-check-'))
  // vtysh repeats a wrong line as it is, and its next message would follow on the same line.
  await writeFile(join(made, 'frr.conf'), `${text}\n`, { mode: 0o600 })
  const dir = join('/', made.slice(root.length))
  return {
    dir,
    file: join(dir, 'frr.conf'),
    [Symbol.asyncDispose]: () => rm(made, { recursive: true }),
  }
}

/** The root file system of the Pods is read-only, but every container may write to /dev/shm. */
const writableDir = (): Promise<string> =>
  access(tmpdir(), constants.W_OK).then(tmpdir, () => '/dev/shm')
