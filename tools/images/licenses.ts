// Collects the licence texts and notices of the bundled packages. Their licences demand them in every copy, so
// `npm run build` writes them beside the bundle, for the npm package and the image.
import { globSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { describePackage } from './bundled-packages.ts'

export const LICENSES_FILE = 'THIRD-PARTY-LICENSES.txt'

/** `LICENSE`, `license.md`, `LICENSE-MIT` or `NOTICE.txt`, but no code such as `license.js`. */
const LEGAL_FILE = /(?:^|\/)(?:licen[cs]e|copying|notice)(?:-[\w.-]+|\.md|\.txt)?$/i

/** koffi publishes its machine code in packages without a licence file. Those of koffi apply. */
const KOFFI_MACHINE_CODE = /\/@koromix\/koffi-[^/]+$/

/** Returns one text for all packages. `folders` are relative to `root`. */
export async function collectLicenses(root: string, folders: readonly string[]): Promise<string> {
  const licensed = folders.map((folder) =>
    KOFFI_MACHINE_CODE.test(folder) ? 'node_modules/koffi' : folder,
  )
  const sections = [...new Set(licensed)].sort().map((folder) => licensesOf(join(root, folder)))
  const heading = 'Ferrule contains code of these npm packages, under these licences.\n'
  return [heading, ...(await Promise.all(sections)).flat()].join('\n')
}

/** Also reads subfolders, where a package keeps the licences of the code that it has copied from others. */
async function licensesOf(folder: string): Promise<string[]> {
  const { name, version } = await describePackage(folder)
  const paths = globSync('**', { cwd: folder, exclude: ['node_modules/**'] })
  const files = paths.filter((path) => LEGAL_FILE.test(path)).sort()
  if (!files.some((path) => dirname(path) === '.' && !/^notice/i.test(path))) {
    throw new Error(
      `${name} ${version} has no licence file in ${folder}, so Ferrule cannot ship it: use another version or package, or name the package whose licence applies in tools/images/licenses.ts`,
    )
  }
  const section = async (path: string) =>
    `===== ${name} ${version}: ${path} =====\n\n${await readFile(join(folder, path), 'utf8')}\n`
  return await Promise.all(files.map(section))
}
