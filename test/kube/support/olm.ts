// Builds and runs test/kube/olm, which has the validators, the CRDs and the catalogue's client and server of the Operator Framework.
import { hash } from 'node:crypto'
import { join } from 'node:path'
import { execa } from 'execa'
import { cacheDir } from '../../../tools/setup/cache-dir.ts'
import { whyNoGo } from '../../../tools/setup/packages.ts'
import { skipOutsideCi } from '../../support/harness/skip.ts'
import { buildCommand } from '../../support/repository/go-build.ts'
import { ROOT, read } from '../../support/repository/source.ts'

const MODULE = 'test/kube/olm'

export const skipWithoutOlmTool = async (): Promise<string | false> =>
  skipOutsideCi((await whyNoGo()) ?? false)

export async function runOlmTool(
  ...args: ['crds'] | ['validate' | 'ask', string] | ['opm', string, string]
): Promise<string> {
  const sources = hash(
    'sha256',
    ['go.mod', 'main.go', 'catalog.go'].map((name) => read(`${MODULE}/${name}`)).join(''),
  )
  const program = await buildCommand({
    modFile: join(ROOT, MODULE, 'go.mod'),
    package: '.',
    path: join(cacheDir(process.env), `olm-${sources.slice(0, 12)}`, 'olm'),
  })
  return (await execa(program, args)).stdout
}
