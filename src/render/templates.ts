// Renders frr.conf with the templates of the installation. Reads them once, at the first call.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { installedFile } from '../program/installed-file.ts'
import { compileFrrConf, type RenderConfFrame } from './frr-conf.ts'
import type { FrrModel } from './model.ts'

let compiled: RenderConfFrame | undefined

export const renderConfFrame: RenderConfFrame = (model, numbers) => {
  compiled ??= compileFrrConf(readTemplates())
  return compiled(model, numbers)
}

export const renderFrrConf = (model: FrrModel, numbers: ReadonlyMap<string, number>): string =>
  renderConfFrame(model, numbers)
    .partsWith(model.routers.map(({ networks }) => networks))
    .join('')

function readTemplates() {
  const dir = installedFile('templates')
  const partialsDir = join(dir, 'partials')
  const partials = readdirSync(partialsDir).map((file): [string, string] => [
    file.replace(/\.hbs$/, ''),
    readFileSync(join(partialsDir, file), 'utf8'),
  ])
  return { main: readFileSync(join(dir, 'frr.conf.hbs'), 'utf8'), partials: new Map(partials) }
}
