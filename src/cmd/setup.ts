// `ferrule setup`: installs the programs that the demo and the tests run on. `make` runs it before them. A
// second run changes nothing.
import {
  FRR_SUITES,
  type FrrSuite,
  frrRoot,
  frrRootVersion,
  installFrrRoot,
  whyNoFrrRoot,
} from '../lab/frr-root.ts'
import {
  installPackages,
  missingPackages,
  type NeededPackage,
  whyNoGo,
  whyNoInstall,
} from '../lab/packages.ts'
import { booleanFlag, parseFlags, UsageError } from '../process/flags.ts'
import type { CommandHelp } from './help.ts'

const flags = {
  check: booleanFlag('Install nothing. Only list what is missing.'),
  require: booleanFlag('Exit with 1 if something is still missing at the end.'),
  noFrr10: booleanFlag('Leave out FRR 10; the demo runs without it.'),
}

export const help: CommandHelp = {
  usage: 'setup [demo] [--check] [--require] [--no-frr10]',
  about:
    'Installs the programs that the demo and the tests need and this machine lacks. "setup demo" installs what the demo needs: FRR, BIRD, iproute2 and ping. "setup" alone also installs what the tests need: etcd, Docker, Chromium and others as Debian packages, and two versions of FRR 10, unpacked into the cache directory of the user. It starts no service. It does not install Go, which the tests need to build a Kubernetes API server.',
  flags,
}

const say = (line: string) => process.stderr.write(`setup: ${line}\n`)

export async function setup(args: string[], signal: AbortSignal): Promise<number> {
  const { flags: given, rest } = parseFlags(flags, args)
  const unknown = rest.find((word, index) => index > 0 || word !== 'demo')
  if (unknown !== undefined) throw new UsageError(`unexpected argument "${unknown}"`)
  const isForDemo = rest.length > 0
  const lacking = [await packages(isForDemo, given.check)]
  signal.throwIfAborted()
  if (!isForDemo && !given.noFrr10) {
    for (const suite of FRR_SUITES) lacking.push(await frr10(suite, given.check))
  }
  if (!isForDemo) lacking.push(await go())
  const missing = lacking.filter((line) => line !== undefined)
  for (const line of missing) say(`missing: ${line}`)
  if (missing.length === 0) say('everything is there')
  return missing.length > 0 && given.require ? 1 : 0
}

export { setup as run }

/** Returns the packages that are still missing afterwards, and why, as a sentence. */
async function packages(isForDemo: boolean, checkOnly: boolean): Promise<string | undefined> {
  const isWanted = (one: NeededPackage): boolean => !isForDemo || one.isForDemo === true
  const missing = (await missingPackages()).filter(isWanted)
  if (missing.length === 0) return undefined
  const why = checkOnly ? 'not installed, only checked' : await whyNoInstall()
  if (why === undefined) {
    await installPackages(
      missing.map((one) => one.package),
      say,
    )
  }
  const left = (await missingPackages()).filter(isWanted)
  if (left.length === 0) return undefined
  const names = left.map((one) => `${one.package} (for ${one.for})`).join(', ')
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

/** With KUBEBUILDER_ASSETS the tests use ready-made Kubernetes programs and need no Go. */
async function go(): Promise<string | undefined> {
  const why = process.env.KUBEBUILDER_ASSETS ? undefined : await whyNoGo()
  return why && `Go (for a Kubernetes API server in tests; or set KUBEBUILDER_ASSETS): ${why}`
}
