// Reads a folder of YAML files into a World once, without watching it. Cases use this.
import { readdirSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { parseObject } from '../../../src/config/parse.ts'
import { type Problem, problemAt } from '../../../src/config/problem.ts'
import type { World } from '../../../src/config/world.ts'
import { readYamlFile } from '../../../src/folder/yaml-file.ts'
import { type Given, NAMESPACE, world } from './build.ts'

/**
 * The objects of all `*.yaml` files in these folders, except `case.yaml` (options of the case) and
 * `peers.yaml` (routes that its routers must receive).
 */
export function worldOfFiles(...dirs: string[]): World {
  return world(givenInFolders(...dirs))
}

export const givenInFolders = (...dirs: string[]): Given[] =>
  dirs.flatMap(yamlFilesIn).flatMap(givenInFile)

function yamlFilesIn(dir: string): string[] {
  return readdirSync(dir)
    .filter((file) => file.endsWith('.yaml') && file !== 'case.yaml' && file !== 'peers.yaml')
    .sort()
    .map((file) => join(dir, file))
}

const givenInFile = (path: string): Given[] => givenIn(readFileSync(path, 'utf8'), basename(path))

/**
 * The objects in a text, and a problem for each invalid one. `name` is the file name in these
 * problems.
 */
export function givenIn(text: string, name: string): Given[] {
  const { entries, problems } = readYamlFile(text, NAMESPACE)
  const file = { kind: 'File', namespace: '', name }
  return [
    ...problems
      .filter(({ severity }) => !severity)
      .map(({ line, code, message }): Problem => problemAt(file, `line ${line}`, code, message)),
    ...[...entries.values()].flatMap(({ raw }): readonly Given[] => {
      const parsed = parseObject(raw, NAMESPACE)
      return 'object' in parsed ? [parsed.object] : parsed.problems
    }),
  ]
}
