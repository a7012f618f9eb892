// Reads MetalLB's file excludel2.yaml, which names the interfaces where layer 2 never answers, and reads it again when it
// changes.

import { parse } from 'yaml'
import * as z from 'zod'
import { rejectDamaged } from '../../config/damaged-text.ts'
import { hasSameItems } from '../../config/incremental/sorted-lists.ts'
import type { Layer2 } from '../../l2/layer2.ts'
import { parseExclusion } from '../../l2/links/exclusion.ts'
import { describe } from '../../net/describe.ts'
import { textFlag } from '../../program/flags.ts'
import type { Log } from '../../program/log.ts'
import { readText } from '../../program/user-text.ts'
import { repeatEvery } from '../../tasks/repeat.ts'

export const l2ExcludeFile = textFlag(
  'File with the interfaces where layer 2 never answers: a list of regular expressions under announcedInterfacesToExclude. A change takes effect within seconds. Without the file, layer 2 answers on all interfaces.',
  '/etc/metallb/excludel2.yaml',
  { value: 'FILE' },
)

/** An empty file is valid, and excludes nothing. */
const Excluded = z
  .strictObject({
    announcedInterfacesToExclude: z.array(z.string().min(1)).nullish(),
  })
  .nullish()

/** Throws on a wrong file. To answer on an interface that a user excluded would be worse than not to start. */
export const readExcludedInterfaces = (path: string): readonly string[] =>
  patternsIn(readIfThere(path), path)

function patternsIn(written: string, path: string): readonly string[] {
  try {
    const patterns = parseExcluded(written)
    rejectDamaged('announcedInterfacesToExclude', patterns)
    parseExclusion(patterns)
    return patterns
  } catch (error) {
    throw new Error(`${path} (--l2-exclude-file): ${describe(error)}`, { cause: error })
  }
}

export interface FollowExcludedOptions {
  readonly path: string
  /** The patterns in force. */
  readonly excluded: readonly string[]
  readonly l2: Pick<Layer2, 'exclude'>
  readonly log: Log
  readonly everyMs?: number
}

const LOOK_MS = 5_000

/**
 * Reads the file again and again: Kubernetes changes a mounted ConfigMap by a link, which not every file watch reports.
 * After a mistake in the file the last interfaces stay excluded.
 */
export function followExcludedInterfaces(options: FollowExcludedOptions): Disposable {
  const { path, l2, log, everyMs = LOOK_MS } = options
  let { excluded } = options
  let mistake = ''
  /** The last text without a mistake. It need not be parsed again. */
  let accepted: string | undefined
  const look = (): void => {
    try {
      const written = readIfThere(path)
      const patterns = written === accepted ? excluded : patternsIn(written, path)
      accepted = written
      mistake = ''
      if (hasSameItems(patterns, excluded)) return
      excluded = patterns
      l2.exclude(patterns)
      log.info({ op: 'layer2', patterns }, 'layer 2 excludes other interfaces')
    } catch (error) {
      if (describe(error) === mistake) return
      mistake = describe(error)
      const sentence = 'layer 2 excludes the same interfaces as before, because the file is wrong'
      log.error({ op: 'layer2', error }, sentence)
    }
  }
  return repeatEvery(everyMs, look)
}

function parseExcluded(written: string): readonly string[] {
  const parsed = Excluded.safeParse(parse(written, { prettyErrors: false }))
  if (parsed.success) return parsed.data?.announcedInterfacesToExclude ?? []
  const [issue] = parsed.error.issues
  throw new Error(`${issue?.path.join('.') || 'the file'}: ${issue?.message}`)
}

/** A missing file counts as an empty one. */
function readIfThere(path: string): string {
  try {
    return readText(path)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return ''
    throw new Error(`cannot read ${path} (--l2-exclude-file)`, { cause: error })
  }
}
