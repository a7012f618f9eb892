// The real MetalLB and the real frr-k8s for the nodes of a test cluster, compiled from their Go modules. The images have
// the names that manifests and charts contain. A checkout must therefore have the version in test/kube/metallb/go.mod.
import assert from 'node:assert/strict'
import { chmod, copyFile, readFile } from 'node:fs/promises'
import { parse } from 'yaml'
import type { Docker } from '../../../tools/images/docker.ts'
import { temporaryFolder } from '../../support/harness/folder.ts'
import { ensureTestImage } from '../../support/lab/test-image.ts'
import { pathInCheckout, skipWithoutCheckout } from '../../support/metallb/checkout.ts'
import { metallbManifest } from '../../support/metallb/manifest.ts'
import { buildOf, FRR_K8S, METALLB, versionOf } from '../../support/metallb/programs.ts'
import type { Cluster } from './cluster.ts'

/** FRR, and the base of the image of frr-k8s, whose init containers need a shell. */
const FRR = 'ferrule-frr-k8s:test'
/** The commands of frr-k8s, and their names in its image. */
const FRR_K8S_COMMANDS = {
  'frr-k8s-controller': 'frr-k8s',
  metrics: 'frr-metrics',
  status: 'frr-status',
  statuscleaner: 'statuscleaner',
} as const

/** Gives every node the images, and returns the manifest for MetalLB's own implementation of BGP. */
export async function provideMetallb(cluster: Cluster): Promise<string> {
  const manifest = skipWithoutCheckout('METALLB_SOURCE')
    ? metallbManifest('native').replaceAll(/(?<=quay\.io\/metallb\/\w+:)\S+/g, versionOf(METALLB))
    : await readFile(
        pathInCheckout('METALLB_SOURCE', 'config/manifests/metallb-native.yaml'),
        'utf8',
      )
  assert.ok(
    manifest.includes(`/speaker:${versionOf(METALLB)}`),
    `check out ${versionOf(METALLB)} in METALLB_SOURCE`,
  )
  await provideMetallbImages(cluster)
  return manifest
}

export async function provideMetallbImages(cluster: Cluster): Promise<void> {
  await giveNodes(cluster, await metallbImages(cluster))
}

/** Gives every node the images, and returns the folder of MetalLB's chart. */
export async function provideMetallbChart(cluster: Cluster): Promise<string> {
  await giveNodes(cluster, [...(await metallbImages(cluster)), ...(await frrK8sImages(cluster))])
  return pathInCheckout('METALLB_SOURCE', 'charts/metallb')
}

async function metallbImages({ docker }: Cluster): Promise<string[]> {
  const images: string[] = []
  for (const command of ['controller', 'speaker']) {
    const image = `quay.io/metallb/${command}:${versionOf(METALLB)}`
    const dockerfile = `FROM scratch\nCOPY . /\nENTRYPOINT ["/${command}"]\n`
    const files = { [command]: await buildOf(METALLB, command) }
    await buildImage(docker, { image, dockerfile, files })
    images.push(image)
  }
  return images
}

async function frrK8sImages({ docker }: Cluster): Promise<string[]> {
  const say = (line: string) => process.stderr.write(`metallb: ${line}\n`)
  await ensureTestImage(docker, { image: FRR, dockerfile: 'test/nodes/frr-k8s/Dockerfile', say })
  const values = await readFile(
    pathInCheckout('FRR_K8S_SOURCE', 'charts/frr-k8s/values.yaml'),
    'utf8',
  )
  const { repository, tag } = parse(values).frrk8s.frr.image
  const frr = `${repository}:${tag}`
  await docker.run(['tag', FRR, frr])

  const reloader = 'frr-reloader.sh'
  const files: Record<string, string> = {
    [reloader]: pathInCheckout('FRR_K8S_SOURCE', `cmd/reloader/${reloader}`),
  }
  for (const [command, name] of Object.entries(FRR_K8S_COMMANDS)) {
    files[name] = await buildOf(FRR_K8S, `cmd/${command}`)
  }
  const image = `quay.io/metallb/frr-k8s:${versionOf(FRR_K8S)}`
  await buildImage(docker, { image, dockerfile: `FROM ${FRR}\nCOPY . /\n`, files })
  return [image, frr]
}

interface ProgramImage {
  readonly image: string
  readonly dockerfile: string
  /** The paths of programs by their names in the image. */
  readonly files: Readonly<Record<string, string>>
}

async function buildImage(
  docker: Docker,
  { image, dockerfile, files }: ProgramImage,
): Promise<void> {
  using folder = temporaryFolder()
  for (const [name, path] of Object.entries(files)) {
    await copyFile(path, folder.path(name))
    await chmod(folder.path(name), 0o755)
  }
  const options = ['--quiet', `--tag=${image}`, '--file=-', folder.dir]
  await docker.run(['build', ...options], { input: dockerfile })
}

async function giveNodes({ docker, nodes }: Cluster, images: readonly string[]): Promise<void> {
  using folder = temporaryFolder()
  const archive = folder.path('metallb.tar')
  await docker.run(['save', `--output=${archive}`, ...images])
  for (const node of Object.values(nodes)) {
    await docker.run(['cp', archive, `${node.container}:/metallb.tar`])
    await node.exec('ctr', '--namespace=k8s.io', 'images', 'import', '/metallb.tar')
    await node.exec('rm', '/metallb.tar')
  }
}
