// Runs the commands of a page as a reader would: in a folder that contains the repository and the
// files of the page, with Ferrule and the right kubectl first in PATH.

import assert from 'node:assert/strict'
import { chmodSync, existsSync, readdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { eventually } from '../harness/eventually.ts'
import { type TemporaryFolder, temporaryFolder } from '../harness/folder.ts'
import { MAIN } from '../repository/program.ts'
import { ROOT, read } from '../repository/source.ts'
import { fits, type Typed } from './console.ts'
import type { Page } from './page.ts'
import { fileNameOf } from './yaml-blocks.ts'

/** Placeholders of a page, each with the value that the test uses instead. */
export type Names = readonly (readonly [word: RegExp, name: string])[]

/**
 * Longer than any single command takes. A command that reaches this limit is waiting for something
 * that the test does not have.
 */
const TIMEOUT_MS = 240_000

/** kubectl commands that change the cluster. */
export const CHANGES =
  /\bkubectl\b.*\s(?:apply|create|delete|patch|label|annotate|replace|scale|set|expose|run|cordon|uncordon|drain)\s/

/** `ferrule check` exits with 1 if it finds problems. Such an answer is not a failure. */
const FINDS = /^(?:npx )?ferrule check\b/

/** `ferrule images --push` writes this folder: copies of manifests with other images. */
export const WRITTEN = 'installation'

export interface ReaderOptions {
  readonly kubectl?: string
  readonly helm?: string
  readonly kubeconfig?: string
  readonly names: Names
  /** How long the output may differ from the page before the test fails. */
  readonly patienceMs?: number
  /** The limit for one command. Pages that wait for whole clusters need more. */
  readonly timeoutMs?: number
  /** More variables for the commands, which otherwise see nothing of this machine's environment. */
  readonly env?: NodeJS.ProcessEnv
}

export class Reader implements Disposable {
  readonly #folder: TemporaryFolder
  readonly #options: ReaderOptions

  constructor(page: Page, options: ReaderOptions) {
    this.#options = options
    this.#folder = temporaryFolder(namedFiles(page))
    for (const name of readdirSync(ROOT)) {
      if (/^[a-zA-Z]/.test(name) && name !== WRITTEN) this.#link(join(ROOT, name), name)
    }
    for (const name of ['install.yaml', 'operator.yaml']) {
      this.#folder.write(`${WRITTEN}/${name}`, read(`manifests/${name}`))
    }
    this.#folder.write(`${WRITTEN}/hello.yaml`, read('manifests/samples/hello/hello.yaml'))
    const { kubectl, helm, kubeconfig } = options
    this.#program('.bin/ferrule', `exec '${process.execPath}' '${MAIN}' "$@"`)
    this.#program('.bin/npx', 'exec "$@"')
    if (helm) this.#program('.bin/helm', `exec '${helm}' "$@"`)
    if (kubectl) this.#program('.bin/kubectl', `exec '${kubectl}' "$@"`)
    if (kubeconfig) {
      this.#folder.write('.home/.kube/ours', '')
      this.#link(kubeconfig, '.home/.kube/config')
    }
  }

  /**
   * Runs a command and fails if the result differs from the page. `as` is the command with the
   * changes that a test needs.
   */
  async run(typed: Typed, as: string = typed.text): Promise<void> {
    const prints = typed.prints.map((line) => this.fill(line))
    const [first = ''] = prints.filter((line) => !line.startsWith('Warning:'))
    const fails = /^(?:Error|error:)/.test(first)
    const once = async () => {
      const { exitCode, all } = await this.print(as)
      const isAnswer = FINDS.test(as) && exitCode === 1
      assert.equal(exitCode !== 0 && !isAnswer, fails, `exit code ${exitCode}, output:\n${all}`)
      if (prints.length === 0) return
      assert.ok(
        fits(prints, all),
        `the page shows\n${prints.join('\n')}\nand the command printed\n${all}`,
      )
    }
    // A command that changes something is not repeated, because its second output would differ.
    const mayWait = prints.length > 0 && !CHANGES.test(as)
    await eventually(once, mayWait ? this.#options.patienceMs : 0)
  }

  /** Saves a file that the page describes in a sentence. */
  write(name: string, text: string): void {
    this.#folder.write(name, text)
  }

  fill(line: string): string {
    return this.#options.names.reduce((text, [word, name]) => text.replaceAll(word, name), line)
  }

  /** Returns stdout and stderr as one text. They share a pipe, which keeps their order. */
  async print(line: string): Promise<{ exitCode: number | undefined; all: string }> {
    const { PATH = '' } = process.env
    const { exitCode, all } = await execa(
      'bash',
      ['--norc', '-o', 'pipefail', '-c', `exec 2>&1\n${this.fill(line)}`],
      {
        cwd: this.#folder.dir,
        all: true,
        reject: false,
        stdin: 'ignore',
        timeout: this.#options.timeoutMs ?? TIMEOUT_MS,
        killSignal: 'SIGKILL',
        extendEnv: false,
        env: {
          ...this.#options.env,
          PATH: `${this.#folder.path('.bin')}:${PATH}`,
          HOME: this.#folder.path('.home'),
          KUBERC: 'off',
        },
      },
    )
    return { exitCode, all }
  }

  #program(name: string, text: string): void {
    this.#folder.write(name, `#!/bin/sh\n${text}\n`)
    chmodSync(this.#folder.path(name), 0o755)
  }

  #link(target: string, name: string): void {
    symlinkSync(target, this.#folder.path(name))
  }

  [Symbol.dispose](): void {
    this.#folder[Symbol.dispose]()
  }
}

/** Whether the repository contains a file of this name. docs.test.ts checks that both are the same. */
export const isInRepository = (name: string): boolean => existsSync(join(ROOT, name))

/**
 * The files that the page shows. Several blocks with one name form one file. Files of the
 * repository are left out, because the folder links to them.
 */
function namedFiles(page: Page): Record<string, string> {
  const files: Record<string, string> = {}
  for (const block of page.blocks) {
    const name = fileNameOf(block)
    if (name === undefined || isInRepository(name)) continue
    files[name] = files[name] === undefined ? block.text : `${files[name]}\n---\n${block.text}`
  }
  return files
}
