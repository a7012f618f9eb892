// Makes FRR run the raw text of users as it would from a file, or none of a new text. Ferrule cannot know what a line means,
// so it gives FRR the new lines, measures their effects, and then undoes the effects of the lines that have gone.
import { setTimeout as delay } from 'node:timers/promises'
import type { Logger } from 'pino'
import { placeWithoutSecrets } from '../../config/raw-text/masks.ts'
import { ROUTE_MAP_DELAY } from '../diff/map-removal.ts'
import { linesIn } from '../diff/printed-forms.ts'
import {
  type ConfigTree,
  NO_OVERLAY,
  type Overlay,
  parseTree,
  subtractTree,
} from '../syntax/tree.ts'
import {
  type Fact,
  factOf,
  holds,
  isInTree,
  LEFT_OVER,
  type LineEffect,
  likelyKept,
  lineOf,
  overlayOf,
  parseFact,
  shownPart,
  trustedEffects,
  WHOLE_TEXT,
  withoutCopies,
} from './effects.ts'
import { type RawInForce, readEffects, writeEffects } from './effects-file.ts'
import { FatalLines } from './fatal-lines.ts'
import { type RawRejection, screenText } from './screen.ts'
import { Shell } from './shell.ts'
import { commandsIn, type RawLine, splitConf } from './split.ts'
import { type OwnPart, sweep } from './sweep.ts'
import { Walk, type WalkFailure } from './walk.ts'

export interface RawKeeperOptions {
  readonly runDir: string
  readonly configDir: string
  /** Keeps what must last longer than this process and FRR. Default: `configDir`. */
  readonly stateDir?: string
  readonly log: Pick<Logger, 'warn' | 'error'>
}

export interface RawChange extends OwnPart {
  readonly text: string
  readonly version: string | undefined
}

export interface RawFailure extends WalkFailure {
  /** The effects that FRR had for a moment. */
  readonly tried: Overlay
}

/** To remove a line may remove others, and FRR then gets those again. The limit ends a text that never settles. */
const ROUNDS_MAX = 5

const LOAD_POLL_MS = 200

const NONE: RawInForce = { text: '', isWhole: true, idle: [], effects: [] }

/** Each new line costs a reading of FRR's configuration, and changes of routes wait meanwhile. */
export class RawKeeper {
  readonly #options: RawKeeperOptions
  readonly #fatalLines: FatalLines
  #inForce: RawInForce = NONE
  #overlay = NO_OVERLAY
  #isLoaded = false

  constructor(options: RawKeeperOptions) {
    this.#options = options
    this.#fatalLines = new FatalLines(options.stateDir || options.configDir, options.log)
  }

  /** The text that FRR took last. */
  get text(): string {
    return this.#inForce.text
  }

  /** That text for frr.conf. FRR would stop reading the file at an `exit` too many. */
  get textForFile(): string {
    const { text, idle } = this.#inForce
    if (idle.length === 0) return text
    return text
      .split('\n')
      .map((line, at) => (idle.includes(at) ? `! ${line}` : line))
      .join('\n')
  }

  get overlay(): Overlay {
    return this.#overlay
  }

  /** Learns what the speaker before this one left. `running` is asked only when that speaker wrote no file of effects. */
  async load(conf: () => Promise<string>, running: () => Promise<ConfigTree>): Promise<void> {
    if (this.#isLoaded) return
    this.#set((await readEffects(this.#options.configDir)) ?? (await adopt(await conf(), running)))
    this.#isLoaded = true
  }

  /** The effects that FRR still shows, and whether these are all. */
  async observe(): Promise<{ readonly overlay: Overlay; readonly isWhole: boolean }> {
    const { effects, isWhole } = this.#inForce
    if (effects.length === 0) return { overlay: NO_OVERLAY, isWhole }
    await using shell = await Shell.open(this.#options.runDir)
    // A copy in a tree may be a line of Ferrule's own, so the difference of the trees decides about it.
    const hasCopies = !withoutCopies(effects, shell.facts).copies.every(isInTree)
    return {
      overlay: overlayOf(effects.map((effect) => shownPart(effect, shell))),
      isWhole: isWhole && !hasCopies && effects.every((effect) => holds(effect, shell)),
    }
  }

  /**
   * Waits while vtysh loads frr.conf, at most until `deadline`. Returns whether it waited. The file's lines would count as
   * effects of those that Ferrule sends meanwhile. The text ends the file, so the load is over when FRR shows its effects.
   */
  async awaitLoad(conf: () => Promise<string>, deadline: number): Promise<boolean> {
    if (this.text === '' || performance.now() >= deadline) return false
    // After a reboot of the node the effects are still known, but the file is without the text.
    const effects = this.#effectsWithin(splitConf(await conf()).raw)
    // One connection for all readings: mgmtd 10.3 can lose the file if a connection ends during the load.
    await using shell = await Shell.open(this.#options.runDir)
    let hasWaited = false
    while (performance.now() < deadline && !effects.every((effect) => holds(effect, shell))) {
      hasWaited = true
      await delay(LOAD_POLL_MS)
      await shell.read()
    }
    return hasWaited
  }

  async screen(text: string, version: string | undefined): Promise<RawRejection | undefined> {
    const { runDir, log } = this.#options
    try {
      return await screenText(commandsIn(text), { runDir, version, fatalLines: this.#fatalLines })
    } catch (error) {
      log.warn(
        { op: 'frr', error },
        'vtysh cannot check the custom FRR configuration; the daemons get it unchecked',
      )
      return undefined
    }
  }

  /** After a failure FRR gets the earlier text again. If it rejects that one as well, the caller must send another. */
  async apply(change: RawChange): Promise<RawFailure | undefined> {
    await using shell = await Shell.open(this.#options.runDir)
    this.#set({ ...this.#inForce, isWhole: false })
    try {
      await shell.runAt('bgpd', { path: [], line: ROUTE_MAP_DELAY })
      await shell.read(['bgpd'])
      const failure = await this.#run(shell, change)
      if (!failure) return undefined
      const tried = this.#overlay
      if (change.text !== this.text) await this.#run(shell, { ...change, text: this.text })
      return { ...failure, tried }
    } finally {
      await writeEffects(this.#options.configDir, this.#inForce).catch((error: unknown) => {
        const sentence =
          'cannot keep the effects of the custom FRR configuration; the next speaker measures them again'
        this.#options.log.warn({ op: 'frr', error }, sentence)
      })
    }
  }

  /** The effects of the lines that this text still has. */
  overlayWithin(text: string): Overlay {
    return overlayOf(this.#effectsWithin(text))
  }

  #effectsWithin(text: string): LineEffect[] {
    const lines = new Set(commandsIn(text).map(({ line }) => line))
    return this.#inForce.effects.filter((effect) => lines.has(lineOf(effect)))
  }

  async #run(shell: Shell, change: RawChange): Promise<WalkFailure | undefined> {
    const lines = commandsIn(change.text)
    for (let round = 1; ; round++) {
      const before = this.#inForce.effects.filter((effect) => holds(effect, shell))
      const { walk, failure } = await this.#walk(shell, lines, change.version)
      const effects = this.#markCopies(shell)
      if (failure?.isUnknown) {
        // The text in force must not give way because a daemon is restarting.
        const absent = effects
          .flatMap(({ added }) => added)
          .find((it) => shell.has(it) === undefined)
        if (!absent || change.text !== this.text) return failure
        throw new Error(
          `${parseFact(absent).daemon} has lines of the custom FRR configuration, and does not answer`,
        )
      }
      const byKey = new Map(effects.map((effect) => [effect.key, shownPart(effect, shell)]))
      const isSame = !failure && change.text === this.text
      const keys = [...walk.reached, ...(isSame ? [WHOLE_TEXT] : [])]
      // An old line may stand in the way of a new one, as `ebgp-multihop` does for `ttl-security`.
      const later = failure ? likelyKept(effects, lines, failure) : []
      const reached = [...new Set([...keys, ...later])].flatMap((key) => byKey.get(key) ?? [])
      const isChanged = await this.#keepOnly(trustedEffects(reached, before), shell, change)
      if (isChanged && round < ROUNDS_MAX) continue
      const [first] = lines
      if (isChanged && first && !failure) {
        const text = 'FRR runs other lines each time that it gets the text that begins here'
        return { ...first, context: [], text, isUnknown: false }
      }
      if (!failure)
        this.#set({ ...this.#inForce, text: change.text, isWhole: true, idle: walk.idle })
      return failure
    }
  }

  async #walk(shell: Shell, lines: readonly RawLine[], version: string | undefined) {
    const effects = new Map(this.#inForce.effects.map((effect) => [effect.key, effect]))
    const walk = new Walk(shell, effects)
    try {
      return { walk, failure: await walk.through(lines) }
    } catch (error) {
      // A line that FRR took before is not the cause: somebody ended the daemon.
      const isNew = !commandsIn(this.text).some(({ line }) => line === walk.current?.line)
      if (shell.isBroken && walk.current && isNew) await this.#fatalLines.add(walk.current, version)
      throw error
    } finally {
      this.#set({ ...this.#inForce, effects: [...effects.values()] })
    }
  }

  /** The next sweep removes what is left over. Returns all effects. */
  #markCopies(shell: Shell): readonly LineEffect[] {
    const { effects, copies } = withoutCopies(this.#inForce.effects, shell.facts)
    const { added = [] } = effects.find(({ key }) => key === LEFT_OVER) ?? {}
    this.#set({ ...this.#inForce, effects: withLeftOver(effects, [...added, ...copies]) })
    return this.#inForce.effects
  }

  /** Undoes all other effects. Returns whether that changed FRR. */
  async #keepOnly(kept: readonly LineEffect[], shell: Shell, own: OwnPart): Promise<boolean> {
    const keys = new Set(kept.map(({ key }) => key))
    const stale = this.#inForce.effects.filter(({ key }) => !keys.has(key))
    const { isChanged, left } = await sweep(shell, own, { stale, kept })
    this.#set({ ...this.#inForce, effects: withLeftOver(kept, left) })
    if (left.length > 0 && !isChanged) {
      const lines = left
        .map(parseFact)
        .map(({ daemon, path, line }) => `${daemon} / ${placeWithoutSecrets(path, line)}`)
      const sentence =
        'FRR does not remove these lines of an earlier custom FRR configuration; they go at its next start, unless another line needs them'
      this.#options.log.warn({ op: 'frr', lines }, sentence)
    }
    return isChanged
  }

  #set(inForce: RawInForce): void {
    this.#inForce = inForce
    this.#overlay = overlayOf(inForce.effects)
  }
}

function withLeftOver(effects: readonly LineEffect[], added: readonly Fact[]): LineEffect[] {
  const others = effects.filter(({ key }) => key !== LEFT_OVER)
  return added.length > 0 ? [...others, { key: LEFT_OVER, added, removed: [], needs: [] }] : others
}

/** All that FRR runs beyond Ferrule's own lines counts as the effect of the whole text, so that an upgrade undoes nothing. */
async function adopt(conf: string, running: () => Promise<ConfigTree>): Promise<RawInForce> {
  const { own, raw } = splitConf(conf)
  if (raw === '') return NONE
  const added = linesIn(subtractTree(await running(), parseTree(own)))
    .filter(({ line }) => !line.includes(' route-map svc-'))
    .map((placed) => factOf(placed.path[0] === 'bfd' ? 'bfdd' : 'bgpd', placed))
  return { ...NONE, text: raw, effects: [{ key: WHOLE_TEXT, added, removed: [], needs: [] }] }
}
