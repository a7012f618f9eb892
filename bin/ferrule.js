#!/usr/bin/env -S MALLOC_ARENA_MAX=1 MALLOC_MMAP_THRESHOLD_=65536 node --max-semi-space-size=2 --initial-old-space-size=32
// Starts Ferrule with Node 26, also when an older Node runs this file: an optional dependency contains Node 26 for
// Linux and macOS. A checkout runs its TypeScript sources, a package its bundle.
import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { setFlagsFromString } from 'node:v8'

// These flags and the first line save memory after a burst of Services (docs/design.md#memory). The first line has
// only what must be set before Node starts, because Linux before 5.1 reads 127 bytes of it. A shell line would have
// room for all, but dash drops variables with a dot or a hyphen in their names, which a kubeconfig's plugin may read.
//   MALLOC_…                 the C library returns freed memory to the kernel
//   max-semi-space-size      new objects take a few MB
//   initial-old-space-size   the first full collection comes early
//   heap-growing-percent     so does each further one. A lower value costs much CPU time and saves little
//   no-maglev                V8's middle compiler would translate nearly all code, which saves no CPU time
//   no-parallel-scavenge     new objects are so few that waking other threads costs more than it saves
// V8's optimize-for-size saves as much, but makes large passes several times slower. Its max-opt=1 saves a little
// more and slows bursts down; max-opt=2 gains nothing.
const FLAGS = ['--heap-growing-percent=50', '--no-maglev', '--no-parallel-scavenge']

const root = dirname(dirname(fileURLToPath(import.meta.url)))
const bundle = join(root, 'dist/main.js')
const source = join(root, 'src/main.ts')
const entry = existsSync(source) ? source : bundle

if (Number(process.versions.node.split('.')[0]) >= 26) {
  for (const flag of FLAGS) setFlagsFromString(flag)
  // Loading the bundle would start the optimizing compiler already (src/process/late-optimizer.ts).
  if (['controller', 'speaker', 'vip'].includes(process.argv[2]))
    setFlagsFromString('--no-turbofan')
  await import(entry)
} else {
  const node = join(findNodePackage(), 'bin/node')
  const args = [...process.execArgv, ...FLAGS, entry, ...process.argv.slice(2)]
  const child = spawn(node, args, { stdio: 'inherit', argv0: process.argv[1] })
  // The child handles signals. This process passes them on, and ends with the child's exit code.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGQUIT', 'SIGHUP']) {
    process.on(signal, () => child.kill(signal))
  }
  child.on('exit', (code, signal) => process.exit(code ?? (signal === 'SIGINT' ? 130 : 143)))
}

function findNodePackage() {
  const { platform, arch } = process
  const { optionalDependencies } = createRequire(import.meta.url)('../package.json')
  const name = Object.keys(optionalDependencies).find((name) =>
    name.endsWith(`-${platform}-${arch}`),
  )
  const needs = `ferrule: this is Node ${process.versions.node}, and Ferrule needs Node 26 or later.`
  if (name === undefined) {
    console.error(`${needs} It brings none for ${platform} on ${arch}: install Node 26.`)
    process.exit(1)
  }
  try {
    return dirname(createRequire(import.meta.url).resolve(`${name}/package.json`))
  } catch {
    console.error(
      `${needs} The npm package ${name}, which brings it, is not installed: install without --omit=optional, or run Ferrule with Node 26.`,
    )
    process.exit(1)
  }
}
