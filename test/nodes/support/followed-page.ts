// Follows a page of the documentation in a test's cluster. It runs the commands under a heading in order,
// checks that each prints what the page shows.
import assert from 'node:assert/strict'
import type { Netns } from '../../../tools/lab/netns.ts'
import { programPath } from '../../kube/support/programs.ts'
import { type Page, parsePage } from '../../support/docs/page.ts'
import { type Names, Reader, type ReaderOptions } from '../../support/docs/run.ts'
import { typedOn } from '../../support/docs/tiers.ts'
import { read } from '../../support/repository/source.ts'
import type { Cluster } from './cluster.ts'

/** A DaemonSet is rolled out node by node, and a speaker becomes available only after 30 s. */
const TIMEOUT_MS = 300_000

export interface Part {
  /** The numbers of blocks of commands below the heading, counted from 0. */
  readonly blocks?: readonly number[]
  /** Replaces placeholders whose value differs from part to part. */
  readonly names?: Names
  /** The machine on which the reader types the commands, if it is not the one with kubectl. */
  readonly on?: Netns
}

export class FollowedPage implements Disposable {
  readonly #page: Page
  readonly #reader: Reader

  private constructor(page: Page, reader: Reader) {
    this.#page = page
    this.#reader = reader
  }

  /** `names` replaces placeholders of the page. Pages that use Helm need `helm`, the path of the program. */
  static async open(
    path: string,
    { server }: Cluster,
    options: Partial<Pick<ReaderOptions, 'names' | 'helm' | 'env' | 'timeoutMs'>> = {},
  ): Promise<FollowedPage> {
    const kubectl = await programPath('kubectl')
    const { kubeconfig } = await server.access()
    const page = parsePage(path, read(path))
    const reader = new Reader(page, {
      names: [],
      timeoutMs: TIMEOUT_MS,
      ...options,
      kubectl,
      kubeconfig,
      patienceMs: 60_000,
    })
    return new FollowedPage(page, reader)
  }

  /** Runs every command under this heading, in order, or those of some blocks. */
  async follow(section: string, { blocks: chosen, names = [], on }: Part = {}): Promise<void> {
    const all = this.#page.blocks.filter((one) => one.section === section && one.lang === 'console')
    const blocks =
      chosen?.map((at) => all[at] ?? assert.fail(`"${section}" has no block ${at}`)) ?? all
    const lines = typedOn({ ...this.#page, blocks })
    assert.ok(lines.length > 0, `${this.#page.path} has no lines under "${section}"`)
    for (const typed of lines) {
      const line = filled(typed.text, names)
      await this.#reader.run(typed, on ? on.command([line]).join(' ') : line)
    }
  }

  /** Runs the first command of the page that begins with these words. */
  async followLine(start: string): Promise<void> {
    const typed = typedOn(this.#page).find(({ text }) => text.startsWith(start))
    await this.#reader.run(typed ?? assert.fail(`${this.#page.path} has no command "${start}"`))
  }

  /** Runs a command that the page describes in a sentence, in the folder with the page's files. Returns its output. */
  async run(text: string): Promise<string> {
    const { exitCode, all } = await this.#reader.print(text)
    assert.equal(exitCode, 0, `${text}\n${all}`)
    return all
  }

  /** Saves a file in the folder in which the commands run. */
  write(name: string, text: string): void {
    this.#reader.write(name, text)
  }

  [Symbol.dispose](): void {
    this.#reader[Symbol.dispose]()
  }
}

const filled = (line: string, names: Names): string =>
  names.reduce((text, [word, value]) => text.replaceAll(word, value), line)
