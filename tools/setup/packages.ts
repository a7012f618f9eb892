// The Debian packages that the demo and the tests run on: which ones are missing, and how to install them
// without starting their services. Separate from frr-root.ts, which installs nothing into this machine.
import { access, rm, writeFile } from 'node:fs/promises'
import { execa } from 'execa'

/** Docker's engine, where Debian's package has it, and where Docker's own packages do. */
export const DOCKERD = ['/usr/sbin/dockerd', '/usr/bin/dockerd']

/** The keys of every Debian since 11. apt and debootstrap check signatures with them. */
export const KEYRING = '/usr/share/keyrings/debian-archive-keyring.gpg'

/** The arguments of `ferrule setup`. Each one needs the packages of those before it, too. */
export const PURPOSES = ['demo', 'test', 'drills'] as const
export type Purpose = (typeof PURPOSES)[number]

export interface NeededPackage {
  readonly package: string
  /** One of these files is there when the package is installed, on any distribution. */
  readonly files: readonly string[]
  readonly for: string
  /** The first of `PURPOSES` that needs it. */
  readonly purpose: Purpose
}

export const PACKAGES: readonly NeededPackage[] = [
  {
    package: 'iproute2',
    files: ['/usr/sbin/ip', '/sbin/ip', '/usr/bin/ip'],
    for: 'network namespaces',
    purpose: 'demo',
  },
  {
    package: 'frr',
    files: ['/usr/lib/frr/bgpd'],
    for: 'routers and nodes',
    purpose: 'demo',
  },
  {
    package: 'bird2',
    files: ['/usr/sbin/bird'],
    for: 'routers of another make',
    purpose: 'demo',
  },
  {
    package: 'iputils-ping',
    files: ['/usr/bin/ping', '/bin/ping'],
    for: 'trying the demo',
    purpose: 'demo',
  },
  {
    package: 'frr-pythontools',
    files: ['/usr/lib/frr/frr-reload.py'],
    for: 'comparing Ferrule with frr-reload',
    purpose: 'drills',
  },
  {
    package: 'iputils-arping',
    files: ['/usr/bin/arping', '/usr/sbin/arping'],
    for: 'ARP requests',
    purpose: 'demo',
  },
  {
    package: 'ndisc6',
    files: ['/usr/bin/ndisc6'],
    for: 'neighbor solicitations in tests',
    purpose: 'test',
  },
  {
    package: 'tcpdump',
    files: ['/usr/bin/tcpdump', '/usr/sbin/tcpdump'],
    for: 'capturing packets',
    purpose: 'test',
  },
  {
    package: 'prometheus',
    files: ['/usr/bin/promtool'],
    for: 'checking metrics and alerts',
    purpose: 'test',
  },
  {
    package: 'docker.io',
    files: DOCKERD,
    for: 'building the images and running them',
    purpose: 'test',
  },
  {
    // Debian 12 and Ubuntu have the client in docker.io.
    package: 'docker-cli',
    files: ['/usr/bin/docker', '/usr/local/bin/docker'],
    for: "Docker's client",
    purpose: 'test',
  },
  {
    package: 'debian-archive-keyring',
    files: [KEYRING],
    for: "downloading the images' FRR from Debian",
    purpose: 'test',
  },
  {
    package: 'iptables',
    files: ['/usr/sbin/iptables', '/sbin/iptables'],
    for: "kube-proxy, in tests of Pods that reach each other's Services",
    purpose: 'test',
  },
  {
    package: 'nftables',
    files: ['/usr/sbin/nft', '/sbin/nft'],
    for: 'the rules of the hand-over',
    purpose: 'test',
  },
  {
    package: 'ethtool',
    files: ['/usr/sbin/ethtool', '/sbin/ethtool'],
    for: 'checksums of passed packets',
    purpose: 'test',
  },
  {
    package: 'conntrack',
    files: ['/usr/sbin/conntrack', '/sbin/conntrack'],
    for: 'counting open connections',
    purpose: 'test',
  },
  {
    package: 'debootstrap',
    files: ['/usr/sbin/debootstrap'],
    for: 'the base of the images when no registry is reachable',
    purpose: 'test',
  },
  {
    package: 'kmod',
    files: ['/usr/sbin/depmod', '/sbin/depmod'],
    for: 'the modules of user-mode Linux',
    purpose: 'test',
  },
  {
    package: 'gcc',
    files: ['/usr/bin/gcc'],
    for: 'user-mode Linux on processors with AMX',
    purpose: 'test',
  },
  {
    package: 'libc6-dev',
    files: ['/usr/include/dlfcn.h'],
    for: 'the headers that gcc needs',
    purpose: 'test',
  },
  {
    package: 'docker-registry',
    files: ['/usr/bin/docker-registry'],
    for: 'pushing the images in tests',
    purpose: 'drills',
  },
  {
    package: 'curl',
    files: ['/usr/bin/curl'],
    for: 'requests inside network namespaces',
    purpose: 'test',
  },
  {
    package: 'openssl',
    files: ['/usr/bin/openssl'],
    for: 'certificates in tests',
    purpose: 'test',
  },
  {
    package: 'keepalived',
    files: ['/usr/sbin/keepalived'],
    for: 'the comparison with ferrule vip',
    purpose: 'drills',
  },
  {
    package: 'ipset',
    files: ['/usr/sbin/ipset', '/sbin/ipset'],
    for: 'kube-proxy in IPVS mode',
    purpose: 'drills',
  },
  {
    package: 'qemu-user',
    files: ['/usr/bin/qemu-aarch64'],
    for: 'running Ferrule for arm64',
    purpose: 'drills',
  },
  {
    package: 'libstdc++6-arm64-cross',
    files: ['/usr/aarch64-linux-gnu/lib/libstdc++.so.6'],
    for: 'the libraries of Node for arm64',
    purpose: 'drills',
  },
  {
    package: 'libatomic1-arm64-cross',
    files: ['/usr/aarch64-linux-gnu/lib/libatomic.so.1'],
    for: 'the libraries of Node for arm64',
    purpose: 'drills',
  },
  {
    package: 'chromium',
    files: ['/usr/bin/chromium'],
    for: 'tests of the status page',
    purpose: 'drills',
  },
]

export async function missingPackages(): Promise<NeededPackage[]> {
  const found = await Promise.all(PACKAGES.map(({ files }) => anyExists(files)))
  return PACKAGES.filter((_, index) => !found[index])
}

/** Needs root and apt. Leaves out the packages that this distribution lacks, so that apt installs the others. */
export async function installPackages(
  names: readonly string[],
  say: (line: string) => void,
): Promise<void> {
  await using _ = await forbidServiceStarts()
  say('reading the package lists')
  await apt(['update'])
  const known = new Set((await execa('apt-cache', ['pkgnames'], { lines: true })).stdout)
  const available = names.filter((name) => known.has(name))
  if (available.length === 0) return
  say(`installing ${available.join(', ')}`)
  await apt(['install', '-y', '--no-install-recommends', ...available])
}

/** Why packages cannot be installed here; undefined when they can. */
export async function whyNoInstall(): Promise<string | undefined> {
  if (process.getuid?.() !== 0) return 'installing packages needs root'
  if (!(await anyExists(['/usr/bin/apt-get']))) return 'there is no apt-get on this machine'
  return undefined
}

/** From this version on, Go downloads the newer version that a module may ask for. */
const OLDEST_GO_MINOR = 21

/**
 * Why this machine cannot build the Go programs of the tests; undefined when it can. Ferrule does not
 * install Go: Debian's version may be too old, and the user decides where a newer one comes from.
 */
export async function whyNoGo(
  env: Readonly<Record<string, string | undefined>> = process.env,
): Promise<string | undefined> {
  const { stdout, failed } = await execa('go', ['version'], { env, reject: false })
  if (failed) return 'there is no go in PATH'
  const [, name, minor] = /\b(go1\.(\d+)\S*)/.exec(stdout) ?? []
  if (Number(minor) >= OLDEST_GO_MINOR) return undefined
  return `${name ?? stdout} is too old, it takes go1.${OLDEST_GO_MINOR} or later`
}

export async function anyExists(paths: readonly string[]): Promise<boolean> {
  const tries = paths.map((path) =>
    access(path).then(
      () => true,
      () => false,
    ),
  )
  return (await Promise.all(tries)).includes(true)
}

const POLICY = '/usr/sbin/policy-rc.d'

/**
 * Debian starts a daemon when its package is installed, and a bgpd on the machine itself would disturb it.
 * policy-rc.d is Debian's way to forbid that. One that exists already is left as it is.
 */
export async function forbidServiceStarts(path = POLICY): Promise<AsyncDisposable> {
  try {
    await writeFile(path, '#!/bin/sh\nexit 101\n', { flag: 'wx', mode: 0o755 })
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error
    return { [Symbol.asyncDispose]: async () => {} }
  }
  return { [Symbol.asyncDispose]: () => rm(path) }
}

/** Runs apt-get without questions. The error has its output when it fails. */
export async function apt(args: readonly string[]): Promise<string> {
  const env = { DEBIAN_FRONTEND: 'noninteractive', LC_ALL: 'C' }
  const options = ['-q', '-o', 'DPkg::Lock::Timeout=120', '-o', 'Dpkg::Options::=--force-confold']
  const { stdout } = await execa('apt-get', [...options, ...args], { env, stdin: 'ignore' })
  return stdout
}
