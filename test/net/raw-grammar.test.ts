// Drill: frr. `ferrule check` and the webhook ask a real vtysh about raw text.
import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { execa } from 'execa'
import { checkDaemons, checkSyntax, vtyshVersion } from '../../src/frr/daemons/vtysh.ts'
import { GrammarReview } from '../../src/webhook/grammar-review.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { configObjects, NAMESPACE, raw } from '../support/objects/build.ts'
import { MAIN } from '../support/repository/program.ts'
import { assertThere, frrVersions, installedFrr, skipOf } from '../support/site/frr-versions.ts'

const GOOD = `hostname n1
ip route 10.9.0.0/16 10.0.0.1
route-map src permit 1
 set src 10.0.0.7
ip protocol bgp route-map src
vrf red
 vni 300
exit-vrf
router bgp 64512 vrf red
 address-family l2vpn evpn
  advertise ipv4 unicast
  vni 100
   route-target import 64512:100
  exit-vni
`

for (const version of await frrVersions()) {
  suite(`the vtysh of ${version.name}`, { skip: skipOf(version) }, () => {
    const options = { runDir: '/var/run/frr', root: version.root }

    test('accepts lines for bgpd and zebra, and finds those for other daemons', async () => {
      assertThere(version)
      assert.equal(`FRR ${await vtyshVersion(version.root)}`, version.name)
      const text = `router ospf\nexit\ninterface lo\n ip pim\nexit\n${GOOD}`
      assert.deepEqual(await checkSyntax(text, options), [])
      assert.deepEqual(await checkDaemons(text, options), [
        { line: 1, text: 'it is for ospfd, and Ferrule runs no such daemon' },
        { line: 4, text: 'it is for pimd, and Ferrule runs no such daemon' },
      ])
    })

    test('shows no password, and runs no command after an exit too many', async () => {
      const found = await checkSyntax('nei a pasw hush\nexit\nshow version\n', options)
      assert.equal(found[0]?.text, 'Unknown command: ***')
      assert.deepEqual(await checkSyntax('router', options), [
        { line: 1, text: 'Command incomplete: router' },
      ])
      assert.match(found.at(-1)!.text, /"show" is a command/)
    })
  })
}

const withText = (rawConfig: string) =>
  raw('FRRConfiguration', 'own', { spec: { raw: { rawConfig } } }, { namespace: NAMESPACE })

suite('the vtysh of this machine', { skip: skipOf(await installedFrr()) }, () => {
  test('check asks it about a rawConfig, and warns without it', async () => {
    using files = temporaryFolder({ 'a.json': JSON.stringify(withText('!\nnonsense')) })
    const check = (env: Record<string, string>) =>
      execa(process.execPath, [MAIN, 'check', '--strict', '--objects', files.dir], {
        reject: false,
        env,
      })
    const [asked, unasked] = await Promise.all([check({}), check({ PATH: files.dir })])
    assert.match(asked.stdout, /rawConfig line 2: FRR \d+\.\S+ rejects the line: Unknown command/)
    assert.match(unasked.stderr, /warning: spec\.raw\.rawConfig: .*not checked.*Ferrule's image/)
    assert.deepEqual([asked.exitCode, unasked.exitCode], [1, 1])
  })

  test('the webhook denies a new text that it rejects, unless the speakers have another FRR', async () => {
    const answer = async (image: string, text: string, before?: string) => {
      const request = {
        uid: '1',
        kind: { group: 'frrk8s.metallb.io', version: 'v1beta1', kind: 'FRRConfiguration' },
        namespace: NAMESPACE,
        operation: before ? 'UPDATE' : 'CREATE',
        object: withText(text),
        oldObject: before && { spec: { raw: { rawConfig: before } } },
      }
      const body = { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', request }
      const review = await new GrammarReview(image).review(body, { objects: configObjects([]) })
      assert.ok('response' in review)
      const { allowed, status, warnings = [] } = review.response
      return `${allowed} ${status?.message ?? warnings}`
    }
    const own = 'registry.example:5000/ferrule-frr:v1'
    assert.equal(await answer(own, GOOD), 'true ')
    assert.match(await answer(own, 'router ospf'), /^false spec\.raw\.rawConfig line 1: .*ospfd/)
    assert.equal(await answer(own, 'nonsense', 'nonsense'), 'true ')
    for (const other of ['', 'registry.example/frr:9']) {
      assert.match(await answer(other, 'nonsense'), /^true spec\.raw\.rawConfig line 1: /)
    }
  })
})
