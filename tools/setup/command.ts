// `ferrule setup`: installs the programs that the demo and the tests run on. `make` runs it before them. A
// second run changes nothing.

import { booleanFlag, parseFlags, UsageError } from '../../src/program/flags.ts'
import type { CommandHelp } from '../../src/program/help.ts'
import {
  FRR_SUITES,
  type FrrSuite,
  frrRoot,
  frrRootVersion,
  installFrrRoot,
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

const flags = {
  check: booleanFlag('Install nothing. Only list what is missing.'),
  require: booleanFlag('Exit with 1 if something is still missing at the end.'),
  noFrr10: booleanFlag('Leave out FRR 10; the demo runs without it.'),
}

export const help: CommandHelp = {
  usage: 'setup [demo|test|drills] [--check] [--require] [--no-frr10]',
  about:
    'Installs the programs that the demo and the tests need and this machine lacks. "setup demo" installs FRR, BIRD, iproute2 and ping. "setup test" adds what "make test" needs: etcd, Docker and others as Debian packages, and the FRR of the images and a user-mode Linux, unpacked into the cache directory of the user. "setup drills", or "setup" alone, adds Chromium, a registry, qemu and FRR 10.3. It starts no service. The tests fetch Kubernetes and Helm themselves, with micromamba or Go.',
  flags,
}

const SUITES: Readonly<Record<Purpose, readonly FrrSuite[]>> = {
  demo: [],
  test: ['forky'],
  drills: FRR_SUITES,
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
  for (const suite of given.noFrr10 ? [] : SUITES[purpose]) {
    lacking.push(await frr10(suite, given.check))
  }
  if (purpose !== 'demo') lacking.push(await guest(given.check))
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
  return `${names}: ${why ?? 'installed, but not where it was expected'}`
}

async function frr10(suite: FrrSuite, checkOnly: boolean): Promise<string | undefined> {
  const root = frrRoot(process.env, suite)
  const version = await frrRootVersion(root)
  if (version !== undefined) return undefined
  const why = checkOnly ? 'not unpacked, only checked' : await whyNoFrrRoot()
  if (why !== undefined) return `FRR 10 in ${root} (for tests against the newer FRR): ${why}`
  await installFrrRoot(root, suite, say)
  return undefined
}

async function guest(checkOnly: boolean): Promise<string | undefined> {
  const dir = guestDir(process.env)
  if (await hasGuest(dir)) return undefined
  const why = checkOnly ? 'not unpacked, only checked' : await whyNoGuest()
  if (why !== undefined) return `user-mode Linux in ${dir} (for tests with VLANs and bonds): ${why}`
  say('user-mode Linux: downloading and unpacking')
  await installGuest(dir)
  return undefined
}
