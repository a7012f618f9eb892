// Drill: frr. With `weightByEndpoints`, an FRR router gives each Pod the same share of the connections, and BIRD keeps the routes.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { execa } from 'execa'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import { raw } from '../support/objects/build.ts'
import { MAIN } from '../support/repository/program.ts'
import { frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { NODE_ASNS, openWeightSite, WEIGHT_CLIENT, WEIGHTED } from './support/weight-site.ts'

const PODS = [1, 2, 5]

for (const version of await frrVersions()) {
  for (const [session, asn] of Object.entries(NODE_ASNS)) {
    test(`weights over ${session} with ${version.name}`, { skip: skipOf(version) }, async (t) => {
      await using site = await openWeightSite(version, asn)
      const { lab } = site
      const { speaker, get } = site.nodes[2]!
      const { step, runSteps } = story()

      step('FRR weights the paths, and BIRD keeps them', async () => {
        await site.serve(PODS)
        t.diagnostic(`weights in the kernel: ${(await site.splits('r1', PODS)).join(' and ')}`)
        await site.splits('r2', [1, 1, 1])
      })

      step('each Pod gets 1,000 of 8,000 connections, within 15 %', async () => {
        const printed = await site.client.exec([...WEIGHT_CLIENT, 'count', WEIGHTED[0], '8000'])
        const counts = Object.values<number>(JSON.parse(printed))
        t.diagnostic(`connections of a Pod: ${Math.min(...counts)} to ${Math.max(...counts)}`)
        assert.equal(counts.filter((count) => Math.abs(count - 1000) <= 150).length, 8, printed)
      })

      step('explain shows the weight', async () => {
        const args = [MAIN, 'explain', 'default/web', '--objects', lab.objectsDir]
        const { stdout } = await execa(process.execPath, args, { reject: false })
        assert.match(stdout, /WEIGHT.*\n +peer-0 +192\.0\.2\.1 +64512 +5 +all/)
      })

      step('a new speaker finds no difference, and reports the weight', async () => {
        await speaker.kill('SIGKILL')
        await speaker.start()
        const metrics = await eventually(async () => {
          const text = await get('/metrics')
          assert.equal(text.match(/^ferrule_speaker_route_weight\{.*\} 5$/gm)?.length, 4)
          return text
        })
        assert.match(metrics, /^ferrule_frr_commands_total 0$/m)
      })

      step('a drained node gets nothing, and the others keep their ratio', async () => {
        const { file, text } = lab.nodesFile
        await lab.writeObjects(
          file,
          text.replace('hostname: n3', '$&\n    ferrule.dev/drain: "true"'),
        )
        await site.splits('r1', [1, 2])
        await lab.writeNodeObjects()
        await site.splits('r1', PODS)
      })

      step('without the field all nodes get the same share', async () => {
        await site.serve(PODS, {})
        await site.splits('r1', [1, 1, 1])
      })

      step('one path without a weight gives equal shares, too', async () => {
        const nodeSelectors = ['n2', 'n3'].map((name) => ({
          matchLabels: { 'kubernetes.io/hostname': name },
        }))
        await site.serve(PODS, { weightByEndpoints: true, nodeSelectors })
        await site.splits('r1', [2, 5])
        await lab.writeObjects(
          'plain.yaml',
          JSON.stringify(raw('BGPAdvertisement', 'plain', { spec: {} })),
        )
        await site.splits('r1', [1, 1, 1])
      })

      await runSteps(t)
    })
  }
}
