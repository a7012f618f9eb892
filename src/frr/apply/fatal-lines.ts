// Remembers the users' lines (ConfigMap bgpextras) after which a daemon of FRR ended or hung, so that it does not get them again: not after
// its own restart, and not after the speaker's. Ferrule's own lines are tested with each version of FRR, so they are never blamed.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Logger } from 'pino'
import * as z from 'zod'
import { replaceFile } from '../../tasks/replace-file.ts'
import type { UnsendableLine } from '../daemons/send.ts'
import type { PlacedLine } from '../diff/change.ts'
import { linesIn, treeOfLine } from '../diff/printed-forms.ts'
import { withoutPassword } from '../diff/router-diff.ts'
import { type ConfigTree, isEmptyTree, subtractTree } from '../syntax/tree.ts'
import { EXTRAS_MARK } from './drift.ts'

const Place = z.object({ path: z.array(z.string()), line: z.string() })
/** Lines that FRR got in one change. One of them ended the daemon, or all together did. */
const Change = z.object({ version: z.string(), lines: z.array(Place) })
/** All later versions read this format. Another format gets another number. */
const Stored = z.object({ format: z.literal(1), changes: z.array(Change) })
type FatalChange = z.output<typeof Change>

/** More edits than anybody makes until FRR is upgraded. */
const CHANGES_MAX = 100

/** The lines that users added to this frr.conf. */
export function extrasIn(conf: string): string {
  const mark = conf.indexOf(EXTRAS_MARK)
  return mark < 0 ? '' : conf.slice(mark + EXTRAS_MARK.length).trim()
}

export class FatalLines {
  readonly #path: string
  readonly #log: Pick<Logger, 'warn' | 'error'>
  #changes: readonly FatalChange[]

  constructor(dir: string, log: Pick<Logger, 'warn' | 'error'>) {
    this.#path = join(dir, 'fatal-lines.json')
    this.#log = log
    this.#changes = read(this.#path)
  }

  /** A line that this version of FRR must not get. Another version gets it once. */
  find(extras: ConfigTree, version = ''): UnsendableLine | undefined {
    const found = this.#changes.find(
      (change) => change.version === version && change.lines.every((line) => hasLine(extras, line)),
    )
    if (!found) return undefined
    const [{ path, line } = { path: [], line: '' }, ...others] = found.lines
    const beside = others.length === 0 ? '' : ` together with ${others.map(textOf).join(', ')}`
    const text = `FRR ${version} stopped answering when it got this line${beside}, and does not get it again`
    return { daemon: 'bgpd', context: path, line: withoutPassword(line), text }
  }

  /** Waits until the file has the lines, because FRR gets them again otherwise. */
  async add(fresh: ConfigTree, version = ''): Promise<void> {
    const lines = linesIn(fresh).map(({ path, line }) => ({ path: [...path], line }))
    this.#changes = [...this.#changes, { version, lines }].slice(-CHANGES_MAX)
    const fields = { op: 'frr', lines: lines.map(textOf) }
    this.#log.error(
      fields,
      'FRR stopped answering when it got these lines, and does not get them again',
    )
    const text = `${JSON.stringify({ format: 1, changes: this.#changes })}\n`
    await replaceFile(this.#path, text, { mode: 0o600, isSynced: true }).catch((error: unknown) => {
      const sentence = 'cannot keep these lines for the next start, and FRR would get them again'
      this.#log.warn({ op: 'frr', error }, sentence)
    })
  }
}

const hasLine = (tree: ConfigTree, line: PlacedLine): boolean =>
  isEmptyTree(subtractTree(treeOfLine(line), tree))

const textOf = ({ path, line }: PlacedLine): string =>
  `"${[...path, withoutPassword(line)].join(' / ')}"`

function read(path: string): readonly FatalChange[] {
  try {
    return Stored.parse(JSON.parse(readFileSync(path, 'utf8'))).changes
  } catch {
    // There is no such file on most nodes. Without it FRR gets the lines once more.
    return []
  }
}
