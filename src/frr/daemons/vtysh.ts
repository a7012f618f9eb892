// Asks FRR's vtysh whether users' lines fit FRR's grammar, before a daemon gets them. Each run costs 30 to 60 ms of CPU.
import { constants } from 'node:fs'
import { access, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import { withoutSecrets } from '../../render/print.ts'

export interface VtyshOptions {
  readonly runDir: string
  readonly configDir?: string
  /** Directory of an unpacked FRR, if not the machine's own. The paths above are inside it. */
  readonly root?: string
}

export interface SyntaxProblem {
  /** Line number in the checked text, from 1. */
  readonly line: number
  /** The reason, with the line but without a password. */
  readonly text: string
}

const TIMEOUT_MS = 30_000
const PROBLEM = /^line (\d+): (.*)$/
/** vtysh runs these itself, also when it only checks: `output file PATH` creates any file, and `find` takes any pattern. */
const RUN_BY_VTYSH = ['output', 'find', 'list']
/** vtysh takes the rest of a longer line for a line of its own. */
const LINE_BYTES_MAX = 4_094

/** For example `10.7.1`. Undefined if this machine has no vtysh. */
export async function vtyshVersion(root?: string): Promise<string | undefined> {
  const { stdout } = await runVtysh(['--help'], root)
  return /\(version ([^)\s]+)\)/.exec(stdout ?? '')?.[1]
}

/** Checks grammar only: a misspelled address passes as the name of a peer group. */
export async function checkSyntax(
  text: string,
  { runDir, configDir, root }: VtyshOptions,
): Promise<SyntaxProblem[]> {
  const { checked, rejected } = withoutCommands(text)
  await using file = await writeScratch(checked, root)
  const dirs = ['--vty_socket', runDir, ...(configDir ? ['--config_dir', configDir] : [])]
  const result = await runVtysh([...dirs, '-C', '-f', file.path], root)
  const output = `${result.stdout}\n${result.stderr}`.split('\n')
  const problems = output.flatMap((printed) => {
    const [, line, message] = PROBLEM.exec(printed) ?? []
    return line === undefined ? [] : [{ line: Number(line), text: plain(message!) }]
  })
  if (problems.length > 0 || result.exitCode === 0) {
    return [...rejected, ...problems].sort((a, b) => a.line - b.line)
  }
  const message = `vtysh: ${result.shortMessage}: ${output.join(' ').trim()}`
  throw new Error(message, { cause: result.cause })
}

function runVtysh(args: readonly string[], root: string | undefined) {
  const [program = '', ...rest] = [...(root ? ['chroot', root] : []), 'vtysh', ...args]
  return execa(program, rest, {
    reject: false,
    timeout: TIMEOUT_MS,
    // No pager, and no entry in the user's history.
    env: { VTYSH_PAGER: 'cat', VTYSH_HISTFILE: '/dev/null' },
    stdin: 'ignore',
  })
}

/** `% Unknown command[59]:  set foo` → `Unknown command: set foo`. The word `password` may be abbreviated or misspelled. */
const plain = (text: string): string =>
  withoutSecrets(
    text
      .replace(/^% /, '')
      .replace(/\[\d+\]/, '')
      .replace(/\s+/g, ' ')
      .trim(),
  ).replace(/( (?:pa?|pa?[sw]\S*)) .*/i, '$1 ***')

/** Leaves out, and rejects, the lines that vtysh would run. The numbers of the other lines stay. */
function withoutCommands(text: string): { checked: string; rejected: SyntaxProblem[] } {
  const lines = text.split('\n')
  const rejected = lines.flatMap((written, at): SyntaxProblem[] => {
    const isLong = Buffer.byteLength(written) > LINE_BYTES_MAX
    if (isLong) return [{ line: at + 1, text: `longer than ${LINE_BYTES_MAX} bytes` }]
    return isRunByVtysh(written)
      ? [{ line: at + 1, text: plain(`Unknown command: ${written}`) }]
      : []
  })
  for (const { line } of rejected) lines[line - 1] = '!'
  return { checked: lines.join('\n'), rejected }
}

/** vtysh accepts every abbreviation. */
function isRunByVtysh(line: string): boolean {
  const [word = ''] = line.trim().toLowerCase().split(/\s/, 1)
  return word !== '' && RUN_BY_VTYSH.some((command) => command.startsWith(word))
}

interface ScratchFile extends AsyncDisposable {
  /** Path inside FRR's root directory. */
  readonly path: string
}

/** vtysh cannot read from a pipe. Only this user may read the file, because it may hold passwords. */
async function writeScratch(text: string, root = ''): Promise<ScratchFile> {
  const dir = await mkdtemp(join(root, root ? '/tmp' : await writableDir(), 'frr-check-'))
  await writeFile(join(dir, 'frr.conf'), text, { mode: 0o600 })
  return {
    path: join('/', dir.slice(root.length), 'frr.conf'),
    [Symbol.asyncDispose]: () => rm(dir, { recursive: true }),
  }
}

/** The root file system of the Pods is read-only, but every container may write to /dev/shm. */
const writableDir = (): Promise<string> =>
  access(tmpdir(), constants.W_OK).then(tmpdir, () => '/dev/shm')
