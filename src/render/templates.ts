// Renders frr.conf with the templates of the installation. Reads them once, at the first call.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { installedFile } from '../program/installed-file.ts'
import { type ConfRenderer, compileFrrConf, wholeText } from './frr-conf.ts'
import type { FrrModel } from './model.ts'
import type { TracedConf } from './origins.ts'

let compiled: ConfRenderer | undefined

const renderer = (): ConfRenderer => (compiled ??= compileFrrConf(readTemplates()))

export const renderConfFrame: ConfRenderer['frame'] = (model, numbers) =>
  renderer().frame(model, numbers)

export const renderFrrConf = (model: FrrModel, numbers: ReadonlyMap<string, number>): string =>
  wholeText(renderConfFrame(model, numbers), model)

export const traceFrrConf = (
  model: FrrModel,
  numbers: ReadonlyMap<string, number>,
): TracedConf => ({
  text: renderFrrConf(model, numbers),
  origins: renderer().origins(model, numbers),
})

function readTemplates() {
  const dir = installedFile('templates')
  const partialsDir = join(dir, 'partials')
  const partials = readdirSync(partialsDir).map((file): [string, string] => [
    file.replace(/\.hbs$/, ''),
    readFileSync(join(partialsDir, file), 'utf8'),
  ])
  return { main: readFileSync(join(dir, 'frr.conf.hbs'), 'utf8'), partials: new Map(partials) }
}
