// Compares what FRR runs with what it accepted, and brings both together. Separate from apply.ts, which plans and
// sends changes: here nobody rejected anything, but another writer came in between, or FRR prints a line otherwise.

import { placeWithoutSecrets } from '../../config/raw-text/masks.ts'
import { type ConfigDifference, countCommands, diffTrees } from '../diff/diff.ts'
import {
  asSent,
  hasKnownForm,
  linesIn,
  type PrintedForm,
  printedFor,
  treeOfLine,
} from '../diff/printed-forms.ts'
import type { PlacedLine } from '../syntax/placed-lines.ts'
import {
  type ConfigTree,
  commonTree,
  equalTrees,
  isEmptyTree,
  mergeTrees,
  parseTree,
  subtractTree,
} from '../syntax/tree.ts'

/** FRR prints Ferrule's own lines as they were sent, so few lines ever need more than one command. */
const MEASURED_MAX = 50

export interface ReadBackEdge {
  /** The configuration that the daemons print now. */
  read(): Promise<ConfigTree>
  /** Stops at the first line that FRR rejects, and resolves with false. */
  send(difference: ConfigDifference): Promise<boolean>
}

export class ReadBack {
  #forms: readonly PrintedForm[] = []
  #measuredAt = 0
  /** Changes of another program that are left alone for now. */
  foreign: readonly PrintedForm[] = []

  /** A daemon started, possibly in another version. */
  forget(): void {
    this.#forms = []
    this.foreign = []
  }

  asSent(running: ConfigTree): ConfigTree {
    return asSent(running, [...this.#forms, ...this.foreign])
  }

  /** True when FRR prints some lines otherwise than it got them. */
  get hasForms(): boolean {
    return this.#forms.length + this.foreign.length > 0
  }

  /** True when forms were measured before this time. */
  hasFormsFrom(before: number): boolean {
    return this.#forms.length > 0 && this.#measuredAt < before
  }

  /** Makes FRR run `target`. Returns the commands that would still be needed, if FRR does not keep a line. */
  async confirm(target: ConfigTree, edge: ReadBackEdge): Promise<readonly string[]> {
    // FRR may have dropped a line because another one stood in its way, which has gone now.
    this.#forms = this.#forms.filter(({ printed }) => !isEmptyTree(printed))
    const first = await this.#left(target, edge)
    if (!first) return []
    await edge.send(first)
    if (!(await this.#left(target, edge))) return []
    await this.#measure(target, edge)
    const ignoredLines = await this.#left(target, edge)
    return ignoredLines?.groups.flatMap(({ steps }) => steps.map(describeStep)) ?? []
  }

  async #left(target: ConfigTree, edge: ReadBackEdge): Promise<ConfigDifference | undefined> {
    const running = this.asSent(await edge.read())
    if (equalTrees(running, target)) return undefined
    const difference = diffTrees(running, target)
    return countCommands(difference) > 0 ? difference : undefined
  }

  /** Removes what nobody wants, and then sends each missing line alone, to see what FRR prints for it. */
  async #measure(target: ConfigTree, edge: ReadBackEdge): Promise<void> {
    const forms = [...this.#forms]
    const running = this.asSent(await edge.read())
    if (!(await edge.send(diffTrees(running, commonTree(running, target))))) {
      // FRR keeps a line that another one needs. The others must go all the same.
      for (const line of linesIn(subtractTree(running, target)).slice(0, MEASURED_MAX)) {
        await edge.send(diffTrees(running, subtractTree(running, treeOfLine(line))))
      }
    }
    let before = await edge.read()
    const left = this.asSent(before)
    for (const unasked of measurable(subtractTree(left, target))) {
      forms.push({ sent: parseTree(''), printed: treeOfLine(unasked) })
    }
    for (const missing of measurable(subtractTree(target, left))) {
      const sent = treeOfLine(missing)
      if (!(await edge.send(diffTrees(before, mergeTrees(before, sent))))) continue
      const after = await edge.read()
      forms.push({ sent, printed: printedFor(sent, before, after) })
      before = after
    }
    this.#forms = forms
    this.#measuredAt = performance.now()
  }
}

const measurable = (tree: ConfigTree): PlacedLine[] =>
  linesIn(tree)
    .filter((line) => !hasKnownForm(line))
    .slice(0, MEASURED_MAX)

const describeStep = ({ path, line }: PlacedLine): string => placeWithoutSecrets(path, line)
