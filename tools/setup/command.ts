// `ferrule setup`: installs the programs that the demo and the tests run on. `make` runs it before them. A
// second run changes nothing.

import { describe } from '../../src/net/describe.ts'
import { booleanFlag, parseFlags, UsageError } from '../../src/program/flags.ts'
import type { CommandHelp } from '../../src/program/help.ts'
import { etcdDir, findEtcd, installEtcd, WANTED_ETCD } from './etcd.ts'
import {
  type FrrSuite,
  frrRoot,
  frrRootVersion,
  imageSuite,
  installFrrRoot,
  wantedFrr,
  whyNoFrrRoot,
} from './frr-root.ts'
import { guestDir, hasGuest, installGuest, whyNoGuest } from './guest-kernel.ts'
import {
  installPackages,
  missingPackages,
  type NeededPackage,
  PURPOSES,
  type Purpose,
  whyNoInstall,
} from './packages.ts'
import { whyNoSuites } from './suite-packages.ts'

const flags = {
  check: booleanFlag('Install nothing. Only list what is missing.'),
  require: booleanFlag('Exit with 1 if something is still missing at the end.'),
  noFrr10: booleanFlag('Leave out FRR 10; the demo runs without it.'),
}

export const help: CommandHelp = {
  usage: 'setup [demo|test|drills] [--check] [--require] [--no-frr10]',
  about: [
    'Installs the programs that the demo and the tests need and this machine lacks. It starts no service.',
    '"setup demo" installs FRR, BIRD, iproute2, ping and arping.',
    '"setup test" adds what "make test" needs: Docker and others as Debian packages. It also unpacks the FRR of the images, etcd 3.5 and a user-mode Linux into your cache directory.',
    '"setup drills", or "setup" alone, adds Chromium, a registry, qemu and FRR 10.3.',
    'The tests fetch Kubernetes and Helm themselves, with micromamba or Go.',
  ],
  flags,
}

const say = (line: string) => process.stderr.write(`setup: ${line}\n`)

export async function setup(args: string[], signal: AbortSignal): Promise<number> {
  const { flags: given, rest } = parseFlags(flags, args)
  const [word = 'drills', extra] = rest
  const purpose = PURPOSES.find((known) => known === word)
  if (purpose === undefined || extra !== undefined) {
    throw new UsageError(`unexpected argument "${purpose === undefined ? word : extra}"`)
  }
  const lacking = [await packages(purpose, given.check)]
  signal.throwIfAborted()
  if (purpose !== 'demo' && !given.noFrr10) lacking.push(...(await frrs(purpose, given.check)))
  if (purpose !== 'demo') lacking.push(await etcd(given.check), await guest(given.check))
  const missing = lacking.filter((line) => line !== undefined)
  for (const line of missing) say(`missing: ${line}`)
  if (missing.length === 0) say('everything is there')
  return missing.length > 0 && given.require ? 1 : 0
}

export { setup as run }

/** Returns the packages that are still missing afterwards, and why, as a sentence. */
async function packages(purpose: Purpose, checkOnly: boolean): Promise<string | undefined> {
  const isWanted = (neededPackage: NeededPackage): boolean =>
    PURPOSES.indexOf(neededPackage.purpose) <= PURPOSES.indexOf(purpose)
  const missing = (await missingPackages()).filter(isWanted)
  if (missing.length === 0) return undefined
  const why = checkOnly ? 'not installed, only checked' : await whyNoInstall()
  if (why === undefined) {
    await installPackages(
      missing.map((neededPackage) => neededPackage.package),
      say,
    )
  }
  const left = (await missingPackages()).filter(isWanted)
  if (left.length === 0) return undefined
  const names = left
    .map((neededPackage) => `${neededPackage.package} (for ${neededPackage.for})`)
    .join(', ')
  return `${names}: ${why ?? 'apt has no such package, or it installs other files'}`
}

/** The FRR of the images, and for the drills also that of Debian stable. */
async function frrs(purpose: Purpose, checkOnly: boolean): Promise<(string | undefined)[]> {
  const wanted = wantedFrr()
  const hasWanted = async () => (await imageSuite(process.env)) === 'forky'
  if (wanted !== '' && !(await hasWanted())) {
    const lacking = await unpackFrr('forky', checkOnly)
    if (lacking !== undefined) return [lacking]
    if (!(await hasWanted())) {
      say(`warning: Debian has no FRR ${wanted} any more; images and tests take Debian stable's`)
    }
  }
  if (purpose === 'test' && (await hasWanted())) return []
  const isThere = (await frrRootVersion(frrRoot(process.env, 'trixie'))) !== undefined
  return isThere ? [] : [await unpackFrr('trixie', checkOnly)]
}

async function unpackFrr(suite: FrrSuite, checkOnly: boolean): Promise<string | undefined> {
  const root = frrRoot(process.env, suite)
  const why =
    (checkOnly ? 'not unpacked, only checked' : await whyNoFrrRoot()) ??
    (await failureOf(installFrrRoot(root, suite, say)))
  return why && `FRR 10 in ${root} (for tests against the newer FRR): ${why}`
}

async function etcd(checkOnly: boolean): Promise<string | undefined> {
  if (await findEtcd(process.env)) return undefined
  const dir = etcdDir(process.env)
  const why =
    (checkOnly ? 'not unpacked, only checked' : await whyNoSuites()) ??
    (await failureOf(installEtcd(dir, say)))
  return why && `${WANTED_ETCD}, in PATH or in ${dir} (for API servers in tests): ${why}`
}

async function guest(checkOnly: boolean): Promise<string | undefined> {
  const dir = guestDir(process.env)
  if (await hasGuest(dir)) return undefined
  const why =
    (checkOnly ? 'not unpacked, only checked' : await whyNoGuest()) ??
    (await failureOf(installGuest(dir, say)))
  return why && `user-mode Linux in ${dir} (for tests with VLANs and bonds): ${why}`
}

/** A machine may not reach Debian's archive, or have too old keys for it. Most tests run without these downloads. */
const failureOf = (download: Promise<unknown>): Promise<string | undefined> =>
  download.then(() => undefined, describe)
