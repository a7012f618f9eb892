// Pushes the images of all architectures to a registry, each as one image from which every node takes its own part.
// The Docker client does it, so its credentials count.
import dns from 'node:dns/promises'
import { BlockList, isIP } from 'node:net'
import { ExecaError } from 'execa'
import type { Architecture } from './architecture.ts'
import type { Docker } from './docker.ts'
import type { Images } from './images.ts'
import { explainFault, faultIn, type Registry } from './registry.ts'

export interface PushedImage {
  /** With the tag. */
  readonly name: string
  /** Of the list that has every architecture. */
  readonly digest: string
}

export type PushedImages = Readonly<Record<keyof Images, PushedImage>>

export interface PushTarget {
  readonly registry: Registry
  readonly tag: string
}

/**
 * Fails before minutes of building when no push can succeed. Asks the engine for an image that is not there, because it
 * is the engine that pushes. Only a push shows whether the registry accepts one.
 */
export async function checkRegistry(docker: Docker, { host, prefix }: Registry): Promise<void> {
  try {
    await docker.run(['pull', '--quiet', `${prefix}/ferrule:no-such-tag`])
  } catch (error) {
    const output = printedBy(error)
    if (['rejected', 'other'].includes(faultIn(output))) return
    throw new Error(explainFault(host, output))
  }
}

export async function pushImages(
  docker: Docker,
  built: ReadonlyMap<Architecture, Images>,
  target: PushTarget,
  say: (line: string) => void,
): Promise<PushedImages> {
  const push = (which: keyof Images, repository: string): Promise<PushedImage> => {
    const parts = new Map([...built].map(([architecture, images]) => [architecture, images[which]]))
    return pushImage(docker, { repository, parts }, target, say)
  }
  return {
    ferrule: await push('ferrule', 'ferrule'),
    frr: await push('frr', 'ferrule-frr'),
  }
}

export interface ImageParts {
  readonly repository: string
  /** The local name of the image for each architecture. */
  readonly parts: ReadonlyMap<Architecture, string>
}

export async function pushImage(
  docker: Docker,
  { repository, parts }: ImageParts,
  { registry, tag }: PushTarget,
  say: (line: string) => void,
): Promise<PushedImage> {
  const name = `${registry.prefix}/${repository}:${tag}`
  const remotes: string[] = []
  for (const [architecture, local] of parts) {
    const remote = `${name}-${architecture}`
    say(`pushing ${remote}`)
    await docker.run(['tag', local, remote])
    try {
      await explained(registry, docker.run(['push', '--quiet', remote]))
    } finally {
      await docker.run(['rmi', remote])
    }
    remotes.push(remote)
  }
  // Parts of an earlier push that failed stay in the client's folder.
  await docker.run(['manifest', 'rm', name]).catch(() => '')
  await explained(registry, manifest(docker, registry, ['create', name, ...remotes]))
  const digest = await explained(registry, manifest(docker, registry, ['push', '--purge', name]))
  return { name, digest }
}

/** `docker manifest` does not ask the engine which registries may speak plain HTTP. */
async function manifest(
  docker: Docker,
  { host }: Registry,
  [command = '', ...args]: readonly string[],
): Promise<string> {
  const flags = (await isInsecure(docker, host)) ? ['--insecure'] : []
  return await docker.run(['manifest', command, ...flags, ...args])
}

interface RegistryConfig {
  readonly InsecureRegistryCIDRs?: readonly string[]
  readonly IndexConfigs?: Readonly<Record<string, { readonly Secure: boolean }>>
}

/** True when the engine lists the registry, or a range with one of its addresses. */
async function isInsecure(docker: Docker, host: string): Promise<boolean> {
  const config = JSON.parse(
    await docker.run(['info', '--format', '{{json .RegistryConfig}}']),
  ) as RegistryConfig
  if (config.IndexConfigs?.[host]?.Secure === false) return true
  const name = host.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1')
  if (name === 'localhost') return true
  const allowed = new BlockList()
  for (const cidr of config.InsecureRegistryCIDRs ?? []) {
    const [net = '', length] = cidr.split('/')
    allowed.addSubnet(net, Number(length), isIP(net) === 6 ? 'ipv6' : 'ipv4')
  }
  // Only a proxy may know the name. The engine then takes the registry for a secure one, too.
  const addresses = await dns.lookup(name, { all: true }).catch(() => [])
  return addresses.some(({ address, family }) =>
    allowed.check(address, family === 6 ? 'ipv6' : 'ipv4'),
  )
}

async function explained<T>({ host }: Registry, work: Promise<T>): Promise<T> {
  try {
    return await work
  } catch (error) {
    // Without the cause, which would repeat the same words.
    throw new Error(explainFault(host, printedBy(error)))
  }
}

const printedBy = (error: unknown): string =>
  error instanceof ExecaError ? String(error.stderr || error.shortMessage) : String(error)
