// Pure. FRR's configuration as a tree of contexts and lines. Two texts with the same meaning give equal
// trees, be they printed by FRR or rendered by Ferrule. So all code that compares configurations compares
// trees. A tree has only the contexts of grammar.ts.
import { canonicalWords, isDefault } from './canonical.ts'
import { type ContextKind, type Daemon, openerOf, ownerOf } from './grammar.ts'
import { type PlacedLine, readLines } from './placed-lines.ts'
import { secondSlotOf, slotOf } from './slot.ts'

export interface ConfigContext {
  readonly kind: ContextKind
  /** The line that opens the context; empty for the file itself. */
  readonly opener: string
  /** Slot → line. Lines that overwrite each other in FRR share a slot. */
  readonly lines: ReadonlyMap<string, string>
  readonly contexts: ReadonlyMap<string, ConfigContext>
}

/** The context of a whole file. */
export type ConfigTree = ConfigContext

interface Draft extends ConfigContext {
  readonly lines: Map<string, string>
  readonly contexts: Map<string, Draft>
}

const EMPTY_TREE: ConfigTree = {
  kind: 'file',
  opener: '',
  lines: new Map(),
  contexts: new Map(),
}

/** The lines that raw text adds to the configuration that FRR prints, and removes from it. */
export interface Overlay {
  readonly added: readonly PlacedLine[]
  readonly removed: readonly PlacedLine[]
}

export const NO_OVERLAY: Overlay = { added: [], removed: [] }

export const parseTree = (text: string, overlay?: Overlay): ConfigTree =>
  treeOf(readLines(text), overlay)

export function treeOf(lines: readonly PlacedLine[], overlay = NO_OVERLAY): ConfigTree {
  const file = draftOf('file', '')
  add(file, lines)
  for (const placed of overlay.removed) remove(file, placed)
  // An added line replaces Ferrule's own value of the same setting.
  for (const { path, line } of overlay.added) {
    const context = find(file, path)
    context?.lines.delete(settingOf(context.kind, line).slot)
  }
  add(file, overlay.added)
  dropEmptyFrames(file)
  return file
}

/** Whether a tree can have this line, and this daemon runs it there. */
export const isInTreeOf = (daemon: string, placed: PlacedLine): boolean => {
  const file = draftOf('file', '')
  const [top = placed.line] = placed.path
  const kind = placed.path.length > 0 ? openerOf('file', top)?.kind : 'file'
  return enter(file, placed.path) !== undefined && ownerOf(kind!, top) === daemon
}

/** An empty `bfd` or address family configures nothing, but FRR prints one at times. */
function dropEmptyFrames(context: Draft): void {
  for (const [key, child] of context.contexts) {
    dropEmptyFrames(child)
    const isFrame = child.kind === 'family' || child.kind === 'bfd'
    if (isFrame && child.lines.size === 0 && child.contexts.size === 0) context.contexts.delete(key)
  }
}

/** Text with FRR's indentation, in the order of the tree. */
export function renderTree(tree: ConfigTree): string {
  return [...linesOf(tree, '')].map((line) => `${line}\n`).join('')
}

export function equalTrees(a: ConfigContext, b: ConfigContext): boolean {
  if (a.opener !== b.opener || a.lines.size !== b.lines.size) return false
  if (a.contexts.size !== b.contexts.size) return false
  for (const [slot, line] of a.lines) if (b.lines.get(slot) !== line) return false
  for (const [key, context] of a.contexts) {
    const other = b.contexts.get(key)
    if (!other || !equalTrees(context, other)) return false
  }
  return true
}

/** The part that one daemon runs. FRR reads the lines of no daemon in DAEMONS only when it starts. */
export function ownedBy(daemon: Daemon, tree: ConfigTree): ConfigTree {
  const lines = [...tree.lines].filter(([, line]) => ownerOf('file', line) === daemon)
  const contexts = [...tree.contexts].filter(
    ([, context]) => ownerOf(context.kind, context.opener) === daemon,
  )
  return { ...tree, lines: new Map(lines), contexts: new Map(contexts) }
}

export function mergeOwned(parts: readonly ConfigTree[]): ConfigTree {
  return {
    ...EMPTY_TREE,
    lines: new Map(parts.flatMap((part) => [...part.lines])),
    contexts: new Map(parts.flatMap((part) => [...part.contexts])),
  }
}

export const isEmptyTree = (tree: ConfigContext): boolean =>
  tree.lines.size === 0 && tree.contexts.size === 0

/** The lines of `a` that `b` does not have, or has with another value. */
export function subtractTree(a: ConfigContext, b: ConfigContext): ConfigContext {
  const lines = [...a.lines].filter(([slot, line]) => b.lines.get(slot) !== line)
  const contexts = [...a.contexts].flatMap(([key, context]): [string, ConfigContext][] => {
    const other = b.contexts.get(key)
    if (!other || other.opener !== context.opener) return [[key, context]]
    const rest = subtractTree(context, other)
    return isEmptyTree(rest) ? [] : [[key, rest]]
  })
  return { ...a, lines: new Map(lines), contexts: new Map(contexts) }
}

/** The lines that both trees have with the same value, in the contexts that both have. */
export function commonTree(a: ConfigContext, b: ConfigContext): ConfigContext {
  const lines = [...a.lines].filter(([slot, line]) => b.lines.get(slot) === line)
  const contexts = [...a.contexts].flatMap(([key, context]): [string, ConfigContext][] => {
    const other = b.contexts.get(key)
    return other?.opener === context.opener ? [[key, commonTree(context, other)]] : []
  })
  return { ...a, lines: new Map(lines), contexts: new Map(contexts) }
}

/** The lines of both trees. Where they differ, `b` wins. */
export function mergeTrees(a: ConfigContext, b: ConfigContext): ConfigContext {
  const contexts = new Map(a.contexts)
  for (const [key, context] of b.contexts) {
    const other = contexts.get(key)
    contexts.set(key, other ? mergeTrees(other, context) : context)
  }
  return { ...b, lines: new Map([...a.lines, ...b.lines]), contexts }
}

function* linesOf(context: ConfigContext, indent: string): Generator<string> {
  for (const line of context.lines.values()) yield indent + line
  for (const child of context.contexts.values()) {
    yield indent + child.opener
    yield* linesOf(child, `${indent} `)
    yield indent + (child.kind === 'family' ? 'exit-address-family' : 'exit')
  }
}

const draftOf = (kind: ContextKind, opener: string): Draft => ({
  kind,
  opener,
  lines: new Map(),
  contexts: new Map(),
})

function add(file: Draft, lines: readonly PlacedLine[]): void {
  let entered: readonly string[] | undefined
  let context: Draft | undefined
  for (const { path, line } of lines) {
    if (path !== entered) context = enter(file, path)
    entered = path
    if (!context || line === '') continue
    if (openerOf(context.kind, line)) enter(context, [line])
    else set(context, line)
  }
}

/** Creates the contexts. Undefined when a tree cannot have them. */
function enter(around: Draft, path: readonly string[]): Draft | undefined {
  let context = around
  for (const line of path) {
    const opener = openerOf(context.kind, line)
    if (!opener) return undefined
    const known = context.contexts.get(opener.key) ?? draftOf(opener.kind, line)
    // FRR rejects another AS number. An entry of a route-map gets the other action, and keeps its lines.
    if (known.opener !== line && known.kind === 'router') return undefined
    const inner = known.opener === line ? known : { ...known, opener: line }
    context.contexts.set(opener.key, inner)
    context = inner
  }
  return context
}

function find(around: Draft | undefined, [line, ...rest]: readonly string[]): Draft | undefined {
  if (!around || line === undefined) return around
  const inner = around.contexts.get(openerOf(around.kind, line)?.key ?? '')
  return inner?.opener === line ? find(inner, rest) : undefined
}

function set({ kind, lines }: Draft, printed: string): void {
  const { slot, line } = settingOf(kind, printed)
  if (isDefault(kind, line)) return
  const other = lines.get(slot)
  // FRR never prints two values of one setting, so these lines are two settings.
  lines.set(other === undefined || other === line ? slot : secondSlotOf(line), line)
}

function remove(file: Draft, { path, line }: PlacedLine): void {
  const context = find(file, path)
  if (!context) return
  if (line === '') {
    const around = find(file, path.slice(0, -1))!
    around.contexts.delete(openerOf(around.kind, context.opener)!.key)
    return
  }
  const setting = settingOf(context.kind, line)
  if (context.lines.get(setting.slot) === setting.line) context.lines.delete(setting.slot)
}

/** `no X` is a value of the setting X. */
export function settingOf(kind: ContextKind, printed: string): { slot: string; line: string } {
  const no = printed.startsWith('no ') ? 'no ' : ''
  const words = canonicalWords(kind, printed.slice(no.length).split(/ +/))
  return { slot: slotOf(kind, words), line: no + words.join(' ') }
}
