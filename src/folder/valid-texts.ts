// Keeps the last valid text of each file that has a mistake now, below `.status/.valid/`. Without it, a restart would lose
// the objects that the mistake hides, and the addresses of Services.
import { accessSync, constants, rmSync } from 'node:fs'
import { join, relative } from 'node:path'
import type { ReadTree } from './read-tree.ts'
import { writeWhole } from './write-file.ts'

export interface ValidTextsOptions {
  readonly onError: (error: Error) => void
  /** True for commands that answer a question: they write nothing, and may run as a user who may not read these files. */
  readonly isReadOnly: boolean
}

export class ValidTexts implements AsyncDisposable {
  readonly #tree: ReadTree
  readonly #isReadOnly: boolean
  readonly #dir: string
  readonly #onError: (error: Error) => void
  readonly #writes = new Set<Promise<void>>()
  /** By the file's path in the folder. */
  readonly #texts = new Map<string, string>()

  constructor(tree: ReadTree, { onError, isReadOnly }: ValidTextsOptions) {
    this.#tree = tree
    this.#dir = join(tree.root, '.status', '.valid')
    this.#onError = onError
    this.#isReadOnly = isReadOnly
    for (const path of tree.list(this.#dir).keys()) {
      if (isReadOnly && !isReadable(path)) continue
      this.#texts.set(relative(this.#dir, path), tree.text(path) ?? '')
    }
  }

  get names(): readonly string[] {
    return [...this.#texts.keys()]
  }

  get(name: string): string | undefined {
    return this.#texts.get(name)
  }

  /** Returns at once, and writes in the background. A file may contain passwords, so only its user can read the copy. */
  keep(name: string, text: string): void {
    this.#texts.set(name, text)
    if (this.#isReadOnly) return
    const path = join(this.#dir, name)
    const write = writeWhole(path, text, this.#tree.root, { mode: 0o600 }).catch(this.#onError)
    this.#writes.add(write)
    write.finally(() => this.#writes.delete(write))
  }

  drop(name: string): void {
    if (this.#texts.delete(name) && !this.#isReadOnly)
      rmSync(join(this.#dir, name), { force: true })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#writes)
  }
}

function isReadable(path: string): boolean {
  try {
    accessSync(path, constants.R_OK)
    return true
  } catch {
    return false
  }
}
