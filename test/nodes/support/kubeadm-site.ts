// Three empty machines for kubeadm, and a client, on one LAN. They have all images, because they reach no registry.

import { copyFile } from 'node:fs/promises'
import { execa } from 'execa'
import { stringify } from 'yaml'
import { type Docker, openDocker } from '../../../tools/images/docker.ts'
import { ensureImages } from '../../../tools/images/images.ts'
import { condaProgram } from '../../kube/support/programs.ts'
import { releaseOf } from '../../kube/support/releases.ts'
import { eventually } from '../../support/harness/eventually.ts'
import { temporaryFolder } from '../../support/harness/folder.ts'
import { ensureTestImage } from '../../support/lab/test-image.ts'
import { ROOT } from '../../support/repository/source.ts'
import { openSite } from '../../support/site/site.ts'
import { connectNode } from './machines.ts'
import { NEIGHBOR, NODES, type NodeName, ONE_RACK, onLink } from './network.ts'
import { NEARLY_PRIVILEGED } from './node.ts'
import { CONTAINERD, KUBELET_IN_CONTAINER, PAUSE_IMAGE } from './node-files.ts'

const MACHINE_IMAGE = 'ferrule-kubeadm:test'
const say = (line: string) => process.stderr.write(`kubeadm: ${line}\n`)
const programOf = (name: string, condaPackage = 'kubernetes-server') =>
  condaProgram(name, releaseOf('kubelet', process.env).minor, condaPackage)

/** One image has all programs of the control plane. Each Pod names its own, and a sandbox only waits. */
async function buildControlPlane(docker: Docker, image: string) {
  using context = temporaryFolder({
    Dockerfile: `FROM ${MACHINE_IMAGE}\nCOPY kube-* /usr/local/bin/\nENTRYPOINT ["sleep", "infinity"]\n`,
  })
  for (const name of ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'])
    await copyFile(await programOf(name), context.path(name))
  await docker.run(['build', '--quiet', `--tag=${image}`, context.dir])
}

export async function openKubeadmSite() {
  await using stack = new AsyncDisposableStack()
  const docker = stack.use(await openDocker(say))
  const folder = stack.use(
    temporaryFolder({
      'containerd.toml': CONTAINERD,
      'kubelet/container.conf': stringify(KUBELET_IN_CONTAINER),
    }),
  )
  const kubeadm = await programOf('kubeadm')
  const version = /v[\d.]+/.exec((await execa(kubeadm, ['version', '--output=short'])).stdout)![0]
  const imageFlags = `--kubernetes-version=${version} --image-repository=registry.example.com`
  const controlPlane = 'ferrule-control-plane:test'
  await ensureTestImage(docker, {
    image: MACHINE_IMAGE,
    dockerfile: 'test/nodes/kubeadm/Dockerfile',
    say,
  })
  await buildControlPlane(docker, controlPlane)
  const { ferrule } = await ensureImages(docker, say)
  await docker.run(['save', `--output=${folder.path('images.tar')}`, controlPlane, ferrule])
  // The next cluster removes containers with this prefix that a killed run has left.
  const site = stack.use(await openSite(undefined, 'nodes'))
  const { net } = site
  const mounts = {
    '/node': folder.dir,
    '/etc/containerd/config.toml': folder.path('containerd.toml'),
    '/opt/ferrule': ROOT,
    '/usr/local/bin/node': process.execPath,
    '/usr/local/bin/kubeadm': kubeadm,
    '/usr/local/bin/kubelet': await programOf('kubelet'),
    '/usr/local/bin/kubectl': await programOf('kubectl', 'kubernetes-client'),
  }

  async function boot(name: NodeName) {
    const netns = net.netns(name)
    const run = (script: string, input = '') =>
      docker.run(['exec', '-i', netns.id, 'sh', '-ec', script], { input })
    stack.defer(async () => void (await docker.run(['rm', '--force', '--volumes', netns.id])))
    await docker.run([
      ...['run', '--detach', `--name=${netns.id}`, '--network=none', `--hostname=${name}`],
      ...[...NEARLY_PRIVILEGED, '--tmpfs=/run', '--tmpfs=/tmp', '--volume=/var/lib'],
      ...['--workdir=/root', '--env=KUBECONFIG=/etc/kubernetes/admin.conf'],
      ...Object.entries(mounts).map(([inside, outside]) => `--volume=${outside}:${inside}:ro`),
      MACHINE_IMAGE,
    ])
    const pid = await docker.run(['inspect', '--format', '{{.State.Pid}}', netns.id])
    await net.adoptNetns(name, Number(pid), { forwarding: true })
    await connectNode({ site, racks: ONE_RACK }, name)
    await eventually(() => run('ctr version'))
    await run(`
      ln -s /opt/ferrule/bin/ferrule.js /usr/local/bin/ferrule
      ctr -n k8s.io images import --all-platforms=false /node/images.tar
      ctr -n k8s.io images tag docker.io/library/${controlPlane} docker.io/library/${PAUSE_IMAGE} \\
        $(kubeadm config images list ${imageFlags})`)
    return { name, netns, run }
  }

  const nodes = await Promise.all(NODES.map(boot))
  const client = await site.addMachine('client', onLink(NEIGHBOR))
  const opened = stack.move()
  return {
    nodes,
    client,
    lan: await site.lan(),
    imageFlags,
    image: ferrule,
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  }
}
