// Drill: vip. Follows docs/control-plane.md with kubeadm and systemd. Two nodes run the Pod, and one runs the service.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { skipWithoutConda } from '../kube/support/programs.ts'
import { apiUrlOf, heldBy } from '../net/support/vip-site.ts'
import { fits } from '../support/docs/console.ts'
import { parsePage } from '../support/docs/page.ts'
import { typedOn } from '../support/docs/tiers.ts'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import { read } from '../support/repository/source.ts'
import { openKubeadmSite } from './support/kubeadm-site.ts'
import { skipWithoutKubelets } from './support/kubernetes.ts'
import { addressesOf, bothOf } from './support/network.ts'

const PAGE = 'docs/control-plane.md'
const ADDRESSES = ['192.0.2.10', '2001:db8:2::10']
/** A container shows neither the configuration of the kernel nor a machine of its own. */
const IN_CONTAINER = '--ignore-preflight-errors=SystemVerification,NumCPU'
/** A kubelet repeats a failed mirror Pod within 90 s, and three control planes share this machine. */
const PATIENCE_MS = 240_000

const skip = (await skipWithoutKubelets()) || (await skipWithoutConda())
const page = parsePage(PAGE, read(PAGE))
const typed = (start: string) =>
  typedOn(page).find(({ text }) => text.startsWith(start)) ?? assert.fail(`no command "${start}"`)
const INSTALL_POD = typed('install -D -m 600 vip.yaml').text

test('kubeadm builds a cluster behind the address', { skip }, async (t) => {
  await using site = await openKubeadmSite()
  const { nodes } = site
  const [first, second, third] = [nodes[0]!, nodes[1]!, nodes[2]!]
  const { step, runSteps } = story()
  const patiently = <T>(check: () => Promise<T>) => eventually(check, PATIENCE_MS)
  const pods = () => first.run('kubectl get pods -n metallb-system -o name')
  const allReady = () =>
    patiently(async () => {
      assert.equal((await first.run('curl -s 127.0.0.1:7478/status')).match(/ ready$/gm)?.length, 3)
    })
  const servedByOneOf = (...among: typeof nodes) =>
    patiently(async () => {
      const held = await Promise.all(nodes.map(({ netns }) => heldBy(netns, ADDRESSES)))
      assert.deepEqual(held.toSorted(), [[], [], ADDRESSES])
      const holder = nodes[held.findIndex(({ length }) => length > 0)]!
      assert.ok(among.includes(holder), holder.name)
      const input = await holder.run('cat /etc/kubernetes/pki/ca.crt')
      const curl = ['curl', '-sSf', '--noproxy', '*', '-m', '3', '--cacert', '/dev/stdin']
      for (const to of ADDRESSES)
        await site.client.exec(['sh', '-c', 'cat | "$@"', '-', ...curl, `${apiUrlOf(to)}/readyz`], {
          input,
        })
    })
  let join = ''

  step('each node gets the key, and the Pod or the service', async () => {
    await first.run(typed('openssl').text)
    await first.run(typed('ferrule vip manifest').text.replace(/registry\.example\S+/, site.image))
    for (const { name, run } of nodes) {
      for (const file of ['vip.key', 'vip.yaml'])
        await run(`cat > ${file}`, await first.run(`cat ${file}`))
      await run(typed('install -D -m 600 vip.key').text)
      await run(
        'cat > /etc/default/kubelet',
        `KUBELET_EXTRA_ARGS=--node-ip=${bothOf(addressesOf(name))}\n`,
      )
    }
    for (const { run } of [first, second]) await run(INSTALL_POD)
    const unit = page.blocks.find(({ lang }) => lang === 'ini')!
    await third.run('cat > /etc/systemd/system/ferrule-vip.service', unit.text)
    await third.run(typed('systemctl enable').text)
  })

  step('kubeadm init', async () => {
    const flags = `${site.imageFlags} ${IN_CONTAINER} --skip-phases=addon`
    const printed = await first.run(`${typed('kubeadm init').text} ${flags}`)
    join = `${/kubeadm join 192\.0\.2\.10:6443 .*?--certificate-key \w+/s.exec(printed)![0]} ${IN_CONTAINER}`
    await servedByOneOf(first)
  })

  step('kubeadm join --control-plane', async () => {
    for (const { run } of [second, third]) await run(join)
    await allReady()
    // While etcd gains a member, the address may move.
    const { text, prints } = typed('ferrule vip status')
    const rowsOf = (lines: readonly string[]) =>
      lines.slice(0, 4).map((line) => line.replace('holder ', 'standby'))
    const shown = await first.run(text)
    assert.ok(fits(rowsOf(prints), rowsOf(shown.split('\n')).join('\n')), shown)
    await servedByOneOf(...nodes)
  })

  step('no kubelet, API server or etcd takes the address for its own', async () => {
    const shown = await patiently(async () => {
      const all = await first.run('kubectl get nodes,pods,endpointslices -A -o yaml')
      assert.equal(all.match(/--advertise-(?:address|client-urls)=/g)?.length, 2 * nodes.length)
      return all
    })
    assert.doesNotMatch(shown, /192\.0\.2\.10\b|2001:db8:2::10\b/)
  })

  step('the Pods appear with their namespace', async () => {
    assert.equal(await pods(), '')
    await first.run('kubectl create namespace metallb-system')
    await patiently(async () =>
      assert.equal(await pods(), 'pod/ferrule-vip-n1\npod/ferrule-vip-n2'),
    )
  })

  step('kubeadm reset deletes the Pod, and the node joins again with it', async () => {
    await second.run('kubeadm reset --force')
    await second.run('cd /etc/kubernetes; test -e vip.key; test ! -e manifests/vip.yaml')
    await patiently(() => first.run('kubectl delete node n2 --ignore-not-found'))
    assert.match(await first.run('ferrule vip status'), /^192\.0\.2\.12 +lost/m)
    await second.run(INSTALL_POD)
    await second.run(join)
    await allReady()
  })

  step('the service takes over from the Pods, and hands back when it stops', async () => {
    await second.run('rm /etc/kubernetes/manifests/vip.yaml')
    await site.lan.unplug(first.netns)
    await servedByOneOf(third)
    await patiently(() => second.run('kubectl label --overwrite node n1 cable=pulled'))
    await site.lan.plug(first.netns)
    await third.run('systemctl stop ferrule-vip')
    await servedByOneOf(first)
    assert.equal(
      await third.run('systemctl show ferrule-vip -p Result -p NRestarts --value'),
      'success\n0',
    )
  })

  await runSteps(t)
})
