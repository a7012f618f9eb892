// `npm run verify-node`: compares the Node.js of the images with the releases of the Node.js project. Others publish
// the npm packages that contain it, and `npm audit` knows nothing about its vulnerabilities.
import { hash } from 'node:crypto'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import { ARCHITECTURES } from './architecture.ts'
import { describePackage } from './bundled-packages.ts'
import { findMachineCode, nodePackage } from './machine-code.ts'

/** An entry of index.json, which begins with the newest release. */
interface NodeRelease {
  readonly version: string
  readonly security: boolean
}

/** Throws unless the npm package in `folder` has the program of a release, and no later one fixes a vulnerability. */
export async function verifyNode(folder: string, releasesUrl: URL): Promise<string> {
  const { name, version } = await describePackage(folder)
  const download = async (path: string) => {
    const response = await fetch(new URL(path, releasesUrl))
    if (!response.ok) throw new Error(`${response.url} answers with ${response.status}`)
    return Buffer.from(await response.arrayBuffer())
  }
  const release = name.replace('node-', `node-v${version}-`)
  const archive = await download(`v${version}/${release}.tar.gz`)
  const checksums = String(await download(`v${version}/SHASUMS256.txt`)).split('\n')
  if (!checksums.includes(`${hash('sha256', archive)}  ${release}.tar.gz`)) {
    throw new Error(`SHASUMS256.txt has another checksum for ${release}.tar.gz`)
  }
  const { stdout: released } = await execa('tar', ['-xzOf', '-', `${release}/bin/node`], {
    input: archive,
    encoding: 'buffer',
    stripFinalNewline: false,
    maxBuffer: 500_000_000,
  })
  if (!(await readFile(join(folder, 'bin/node'))).equals(released)) {
    throw new Error(`${name} ${version} has another program than ${release}.tar.gz`)
  }
  const fix = findSecurityFix(JSON.parse(String(await download('index.json'))), version)
  if (fix) throw new Error(`${name} ${version} lacks the security fixes of ${fix.version}`)
  return `${name} ${version} equals ${release}.tar.gz, and has all security fixes`
}

function findSecurityFix(releases: NodeRelease[], version: string): NodeRelease | undefined {
  const major = `v${Number.parseInt(version, 10)}.`
  const isLater = (other: string) => other.localeCompare(`v${version}`, 'en', { numeric: true }) > 0
  return releases.find(
    (release) => release.security && release.version.startsWith(major) && isLater(release.version),
  )
}

if (import.meta.main) {
  const dir = await mkdtemp(join(tmpdir(), 'ferrule-node-'))
  await using _ = { [Symbol.asyncDispose]: () => rm(dir, { recursive: true, force: true }) }
  const releasesUrl = new URL(process.argv[2] ?? 'https://nodejs.org/dist/')
  for (const architecture of ARCHITECTURES) {
    const packages = await findMachineCode(architecture, join(dir, architecture))
    console.log(await verifyNode(join(packages, nodePackage(architecture)), releasesUrl))
  }
}
