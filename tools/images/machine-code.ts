// Gets the parts of the image ferrule that are machine code and come from npm: Node and koffi. This machine's are in
// node_modules. Those of another architecture are downloaded, in the versions of package-lock.json.
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import { type Architecture, HOST, NODE_NAMES } from './architecture.ts'

const ROOT = join(import.meta.dirname, '../..')

export const nodePackage = (architecture: Architecture): string =>
  `node-linux-${NODE_NAMES[architecture]}`

const koffiPackage = (architecture: Architecture): string =>
  `@koromix/koffi-linux-${NODE_NAMES[architecture]}`

/** Returns the folder `node_modules` that has both. `dir` is for a download. */
export async function findMachineCode(architecture: Architecture, dir: string): Promise<string> {
  if (architecture === HOST) return join(ROOT, 'node_modules')
  const lock = JSON.parse(await readFile(join(ROOT, 'package-lock.json'), 'utf8')) as Lock
  const names = [nodePackage(architecture), koffiPackage(architecture)]
  const locked = names.map((name) => [name, lock.packages[`node_modules/${name}`]!] as const)
  const dependencies = Object.fromEntries(locked.map(([name, { version }]) => [name, version]))
  const own = { name: 'machine-code', version: '1.0.0', dependencies }
  const packages: Record<string, object> = { '': own }
  for (const [name, { version, integrity }] of locked) {
    // Without `os` and `cpu`, npm installs a package for any machine.
    packages[`node_modules/${name}`] = { version, integrity }
  }
  await mkdir(dir, { recursive: true })
  await writeFile(join(dir, 'package.json'), JSON.stringify(own))
  await writeFile(
    join(dir, 'package-lock.json'),
    JSON.stringify({ ...own, lockfileVersion: lock.lockfileVersion, packages }),
  )
  const options = ['--ignore-scripts', '--no-audit', '--no-fund', '--prefer-offline']
  await execa('npm', ['ci', ...options], { cwd: dir })
  return join(dir, 'node_modules')
}

interface Lock {
  readonly lockfileVersion: number
  readonly packages: Readonly<Record<string, Record<'version' | 'integrity', string>>>
}

/**
 * Copies a program without its symbols and debugging information, 18 of Node's 127 MB. They lie behind everything
 * that the kernel loads, and only debuggers read them. Names in Node's own stack traces stay.
 */
export async function copyWithoutSymbols(from: string, to: string): Promise<void> {
  await writeFile(to, withoutSymbols(await readFile(from)), { mode: 0o755 })
}

/** The offsets are those of a 64-bit ELF header, see elf(5). */
export function withoutSymbols(program: Buffer): Buffer {
  const [headers, size, count] = [
    Number(program.readBigUInt64LE(32)),
    program.readUInt16LE(54),
    program.readUInt16LE(56),
  ]
  const ends = Array.from({ length: count }, (_, index) => {
    const at = headers + index * size
    return Number(program.readBigUInt64LE(at + 8) + program.readBigUInt64LE(at + 32))
  })
  const kept = Buffer.from(program.subarray(0, Math.max(...ends)))
  // The table of sections was behind the symbols: there is none now.
  kept.writeBigUInt64LE(0n, 40)
  kept.fill(0, 60, 64)
  return kept
}
