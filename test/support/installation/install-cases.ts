// The cases in test/install: values of the chart, and the changes that they make to the installed
// objects.
import { basename, join } from 'node:path'
import { parse } from 'yaml'
import { InstallSettings } from '../../../src/operator/settings.ts'
import { find, ROOT, read } from '../repository/source.ts'

export interface InstallCase {
  readonly name: string
  /** The path of the values, for Helm. */
  readonly path: string
  readonly settings: InstallSettings
  /**
   * The path of the expected changes, from the top of the repository. UPDATE=1 writes this file.
   */
  readonly golden: string
}

export const installCases = (): InstallCase[] =>
  find('test/install/*.values.yaml').map((path) => ({
    name: basename(path, '.values.yaml'),
    path: join(ROOT, path),
    settings: InstallSettings.parse(parse(read(path))),
    golden: path.replace('.values.yaml', '.changes.txt'),
  }))
