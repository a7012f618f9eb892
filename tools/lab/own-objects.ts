// Moves the files that a user wrote or edited out of the folder of a lab, because the folder goes with the lab.
import { copyFile, mkdir, mkdtemp, readdir, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join, relative } from 'node:path'
import { readSamples } from './demo.ts'
import { LAYER2_SAMPLES } from './failover.ts'
import type { Lab } from './lab.ts'

/** Returns a sentence with the files and their new folder; undefined when the lab has only its own files. */
export async function saveOwnObjects(lab: Lab, parent = tmpdir()): Promise<string | undefined> {
  const files = await ownFiles(lab)
  if (files.length === 0) return undefined
  // Only its user can read such a folder. The objects may contain passwords.
  const to = await mkdtemp(join(parent, `ferrule-lab-${lab.topology.name}-`))
  for (const file of files) {
    await mkdir(dirname(join(to, file)), { recursive: true })
    // `rename` cannot move a file to another disk.
    await copyFile(join(lab.objectsDir, file), join(to, file))
    await rm(join(lab.objectsDir, file))
  }
  return `Your files are in ${to}: ${files.join(', ')}`
}

async function ownFiles({ objectsDir, topology, nodesFile }: Lab): Promise<string[]> {
  const samples = await Promise.all([topology.samples, LAYER2_SAMPLES].map(readSamples))
  const known = new Map([nodesFile, ...samples.flat()].map(({ file, text }) => [file, text]))
  const found: string[] = []
  for (const path of await filesBelow(objectsDir)) {
    const file = relative(objectsDir, path)
    if ((await readFile(path, 'utf8')) !== known.get(file)) found.push(file)
  }
  return found.sort()
}

/** Without hidden files: Ferrule writes statuses there, and editors their drafts. */
async function filesBelow(dir: string): Promise<string[]> {
  const entries = await readdir(dir, { withFileTypes: true }).catch((error) => {
    // A lab that is only half built has no folder yet.
    if (error.code === 'ENOENT') return []
    throw error
  })
  const visible = entries.filter(({ name }) => !name.startsWith('.'))
  const below = visible.map(async (entry) => {
    const path = join(dir, entry.name)
    return entry.isDirectory() ? await filesBelow(path) : entry.isFile() ? [path] : []
  })
  return (await Promise.all(below)).flat()
}
