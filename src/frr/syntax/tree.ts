// Pure. FRR's configuration as a tree of contexts and lines. Two texts with the same meaning give equal
// trees, be they printed by FRR or rendered by Ferrule. So all code that compares configurations compares
// trees.
import { withWholeWords } from './abbreviations.ts'
import { canonicalWords, isOffByDefault, setsDefault } from './canonical.ts'
import { type ContextOpener, type Daemon, homeOf, openerOf, ownerOf } from './grammar.ts'
import { listNameAt, slotOf } from './slot.ts'
import type { ContextKind } from './written-forms.ts'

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

const NOISE = new Set(['Building configuration...', 'Current configuration:'])

export function parseTree(text: string): ConfigTree {
  const file = draftOf({ kind: 'file', line: '' })
  let stack = [file]
  for (const line of text.split('\n')) stack = readLine(stack, line)
  dropEmptyFrames(file)
  for (const context of file.contexts.values()) dropSharedFlag(context)
  return file
}

/** The number of the first line, from 0, after which the tree passes the test. -1 when it never does. */
export function firstLineWhere(text: string, test: (tree: ConfigTree) => boolean): number {
  const file = draftOf({ kind: 'file', line: '' })
  let stack = [file]
  return text.split('\n').findIndex((line) => {
    stack = readLine(stack, line)
    return test(file)
  })
}

function readLine(stack: Draft[], written: string): Draft[] {
  const line = written.trim()
  if (line === '' || line[0] === '!' || line[0] === '#' || NOISE.has(line)) return stack
  return addLine(stack, line.split(/\s+/))
}

/**
 * FRR 10.7 keeps these three settings in one place: it shows the last beside either of the others, and removing it
 * removes them.
 */
function dropSharedFlag({ lines }: Draft): void {
  const isShown = lines.has('bgp always-compare-med') || lines.has('bgp deterministic-med')
  if (isShown) lines.delete('use-underlays-nexthop-weight')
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

function draftOf({ kind, line }: Pick<ContextOpener, 'kind' | 'line'>): Draft {
  return { kind, opener: line, lines: new Map(), contexts: new Map() }
}

/** Adds a line to the context that accepts it in FRR. Returns the contexts in which FRR then stands. */
function addLine(stack: Draft[], written: readonly string[]): Draft[] {
  const here = stack.at(-1)!
  const words = withWholeWords(here.kind, written)
  if (words[0] === 'end') return stack.slice(0, 1)
  if (isExit(words)) return stack.length > 1 ? stack.slice(0, -1) : stack
  if (words[0] === 'no') return remove(stack, words.slice(1))
  const opener = openerOf(words, here)
  if (opener) return open(stack, opener)
  return set(stack, words)
}

const isExit = (words: readonly string[]): boolean =>
  words.length === 1 && (words[0] === 'quit' || /^exit(-address-family|-vrf)?$/.test(words[0]!))

function open(stack: Draft[], opener: ContextOpener): Draft[] {
  const outer = climb(stack, opener.inside)
  const parent = outer.at(-1)!
  const known = parent.contexts.get(opener.key)
  // The same context with another action or ASN: FRR keeps the lines inside.
  const context = known ? { ...known, opener: opener.line } : draftOf(opener)
  if (!known || known.opener !== opener.line) parent.contexts.set(opener.key, context)
  return [...outer, parent.contexts.get(opener.key)!]
}

function climb(stack: Draft[], kind: ContextKind): Draft[] {
  const at = stack.findLastIndex((context) => context.kind === kind)
  return stack.slice(0, at + 1)
}

interface Place {
  readonly context: Draft
  /** Where FRR stands after the line. */
  readonly after: Draft[]
}

/** FRR takes a `network` directly under `router bgp` for IPv4 unicast, and stays under `router bgp`. */
function placeOf(stack: Draft[], words: readonly string[]): Place {
  const here = stack.at(-1)!
  const home = homeOf(here.kind, words)
  if (here.kind === 'router' && home === 'family') {
    const line = 'address-family ipv4 unicast'
    const inner = open(stack, { kind: 'family', inside: 'router', key: line, line })
    return { context: inner.at(-1)!, after: stack }
  }
  const after = home === here.kind ? stack : climb(stack, home)
  return { context: after.at(-1)!, after }
}

const DETERMINISTIC_MED = 'bgp deterministic-med'

function set(stack: Draft[], words: readonly string[]): Draft[] {
  const { context, after } = placeOf(stack, words)
  const { kind, lines } = context
  const shown = canonicalWords(kind, kind === 'file' ? numbered(words, lines) : words)
  const slot = slotOf(kind, shown)
  if (kind === 'router') addImpliedBfd(lines, slot)
  if (kind === 'family' && shown[2] === 'addpath-tx-bestpath-per-AS') {
    // FRR needs this setting for it, turns it on, and refuses to turn it off.
    climb(stack, 'router').at(-1)!.lines.set(DETERMINISTIC_MED, DETERMINISTIC_MED)
  }
  if (setsDefault(kind, shown)) lines.delete(slot)
  else lines.set(slot, shown.join(' '))
  return after
}

/** FRR prints `bfd` as a line of its own beside these two, which turn BFD on. */
function addImpliedBfd(lines: Map<string, string>, slot: string): void {
  const plain = /^(neighbor \S+ bfd) (profile|check-control-plane-failure)$/.exec(slot)?.[1]
  if (plain !== undefined && !lines.has(plain)) lines.set(plain, plain)
}

/** `no X` removes an earlier X. Without one it is a setting of its own (`no bgp default …`). */
function remove(stack: Draft[], words: readonly string[]): Draft[] {
  const opener = openerOf(words, stack.at(-1)!)
  if (opener) {
    const outer = climb(stack, opener.inside)
    outer.at(-1)!.contexts.delete(opener.key)
    return outer
  }
  const { context, after } = placeOf(stack, words)
  const { kind, lines } = context
  const shown = canonicalWords(kind, words)
  const slot = slotOf(kind, shown)
  const removes = lines.has(slot) && !lines.get(slot)!.startsWith('no ')
  if (kind === 'router' && isWholeNeighbor(shown)) forgetNeighbor(context, shown[1]!)
  else if (removes || kind === 'bfd-session' || isOffByDefault(kind, shown)) lines.delete(slot)
  else lines.set(slot, `no ${shown.join(' ')}`)
  return after
}

const isWholeNeighbor = (words: readonly string[]): boolean =>
  words[0] === 'neighbor' &&
  (words.length === 2 || words[2] === 'remote-as' || words.slice(2).join(' ') === 'peer-group')

function forgetNeighbor(router: Draft, name: string): void {
  for (const { lines } of [router, ...router.contexts.values()]) {
    for (const slot of lines.keys()) if (slot.startsWith(`neighbor ${name} `)) lines.delete(slot)
  }
}

/** FRR gives a list entry without a sequence number the next multiple of five. */
function numbered(words: readonly string[], lines: ReadonlyMap<string, string>): readonly string[] {
  const at = listNameAt(words)
  const isEntry = words[at! + 1] === 'permit' || words[at! + 1] === 'deny'
  if (at === undefined || !isEntry) return words
  const list = `${words.slice(0, at + 1).join(' ')} seq `
  const entry = words.slice(at + 1)
  let highest = 0
  for (const [slot, line] of lines) {
    if (!slot.startsWith(list)) continue
    if (line === `${slot} ${entry.join(' ')}`) return line.split(' ')
    highest = Math.max(highest, Number(slot.slice(list.length)))
  }
  const next = Math.floor(highest / 5) * 5 + 5
  return [...words.slice(0, at + 1), 'seq', String(next), ...entry]
}
