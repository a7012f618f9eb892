// Runs the commands of a documentation page as a user types them: in a shell, in a folder that has the project's
// files, with the kubectl that fits the server, and with `ferrule` from this source tree.

import assert from 'node:assert/strict'
import { symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { type Typed, typedIn } from '../../support/docs/console.ts'
import { type Block, parsePage } from '../../support/docs/page.ts'
import { fileNameOf } from '../../support/docs/yaml-blocks.ts'
import { MAIN } from '../../support/repository/program.ts'
import { ROOT, read } from '../../support/repository/source.ts'
import type { ApiServer } from './api-server.ts'
import { programPath } from './programs.ts'

/** The time limit of one command. A slower one waits for something that never happens. */
const PATIENCE_MS = 180_000

export interface PageCommands {
  /** The ```console blocks under a heading, in order. */
  blocks(section: string): Typed[][]
  /** The content that the page shows for a file with this name. */
  file(name: string): string
  /** Runs the commands and resolves with their output. Skips `kubectl exec`, because Pods run nothing here. */
  run(commands: readonly Typed[], names?: Readonly<Record<string, string>>): Promise<string[]>
}

/** The commands run in `dir`. Pages that use Helm need `helm`, the path of the program. */
export async function pageCommands(
  path: string,
  server: ApiServer,
  { dir, helm = 'false' }: { readonly dir: string; readonly helm?: string },
): Promise<PageCommands> {
  const page = parsePage(path, read(path))
  const kubectl = await programPath('kubectl')
  symlinkSync(join(ROOT, 'manifests'), join(dir, 'manifests'))
  const programs = {
    kubectl: `exec ${kubectl}`,
    ferrule: `exec node ${MAIN}`,
    helm: `exec ${helm}`,
  }
  for (const [name, line] of Object.entries(programs)) {
    writeFileSync(join(dir, name), `#!/bin/sh\n${line} "$@"\n`, { mode: 0o755 })
  }
  const { kubeconfig } = await server.access()
  const env = { KUBECONFIG: kubeconfig, PATH: `${dir}:${process.env.PATH}` }

  async function runLine(line: string): Promise<string> {
    const { stdout, stderr, exitCode } = await execa(
      'bash',
      ['--norc', '-o', 'pipefail', '-c', line],
      {
        cwd: dir,
        env,
        reject: false,
        timeout: PATIENCE_MS,
      },
    )
    assert.equal(exitCode, 0, `${line}\n${stdout}\n${stderr}`)
    return stdout
  }

  const of = (section: string, lang: string): Block[] =>
    page.blocks.filter((block) => block.section === section && block.lang === lang)
  return {
    blocks: (section) => of(section, 'console').map(typed),
    file: (name) => {
      const block = page.blocks.find((one) => fileNameOf(one) === name)
      assert.ok(block, `${path} shows no ${name}`)
      return block.text
    },
    run: async (commands, names = {}) => {
      const printed: string[] = []
      for (const { text } of commands.filter((one) => !/^kubectl exec /.test(one.text))) {
        printed.push(await runLine(filled(text, names)))
      }
      return printed
    },
  }
}

function typed(block: Block): Typed[] {
  const commands = typedIn(block)
  if (typeof commands === 'string') assert.fail(`${block.page}:${block.line}: ${commands}`)
  return commands
}

/** Replaces the placeholders of the page, such as NODE. */
const filled = (text: string, names: Readonly<Record<string, string>>): string =>
  Object.entries(names).reduce((line, [name, value]) => line.replaceAll(name, value), text)
