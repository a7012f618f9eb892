// A stranger's machine for a build: a clone without node_modules, and a base image that reaches the package registries.
import { existsSync } from 'node:fs'
import { cp, mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import { findBase } from '../../../tools/images/base.ts'
import type { Docker } from '../../../tools/images/docker.ts'
import { ROOT } from '../../support/repository/source.ts'

/** Copies the files that a commit of this checkout would have. */
export async function copyCheckout(dir: string): Promise<void> {
  const listed = await execa('git', ['ls-files', '-co', '--exclude-standard'], { cwd: ROOT })
  for (const path of listed.stdout.split('\n')) {
    if (existsSync(join(ROOT, path))) await cp(join(ROOT, path), join(dir, path))
  }
}

const CERTIFICATES = '/usr/local/share/ca-certificates'
const TRUSTING_BASE = 'ferrule-base:trusting'

/** Returns a base that trusts this machine's own certificate authorities, as behind a company's proxy. */
export async function trustingBase(docker: Docker, dir: string): Promise<string> {
  const base = await findBase(docker, { say: (line) => console.log(line), fresh: false })
  if (!existsSync(CERTIFICATES)) return base
  await mkdir(dir)
  await cp(CERTIFICATES, join(dir, 'certificates'), { recursive: true, dereference: true })
  // A base without the program gets it with the package ca-certificates, which reads the folder, too.
  const update = '! command -v update-ca-certificates || update-ca-certificates'
  const lines = [`FROM ${base}`, `COPY certificates ${CERTIFICATES}`, `RUN ${update}`]
  await writeFile(join(dir, 'Dockerfile'), lines.join('\n'))
  await docker.run(['build', '--quiet', '--network=none', `--tag=${TRUSTING_BASE}`, dir])
  return TRUSTING_BASE
}
