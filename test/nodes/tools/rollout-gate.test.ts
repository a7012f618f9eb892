// Drill: install. A commit sets layer2Only in a cluster that uses BGP, under a tool that waits, and the user reverts it.
// The sessions come from a FRRConfiguration, because with a BGPPeer the chart rejects these values before any Pod changes.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { stringify } from 'yaml'
import { eventually } from '../../support/harness/eventually.ts'
import { ROUTER } from '../support/network.ts'
import { openToolSite, skipWithoutTools, TWO_NODES } from './support/site.ts'
import { NAMESPACE } from './support/tool.ts'

const PREFIX = '198.51.100.10/32'
const UPGRADE = `helm upgrade --install ferrule charts/ferrule -n ${NAMESPACE} --create-namespace --wait --set 'ipAddressPools.lan.addresses={192.0.2.210/32}'`

const neighbors = [{ address: ROUTER.v4, asn: 64512, toAdvertise: { allowed: { mode: 'all' } } }]
const SESSIONS = stringify({
  apiVersion: 'frrk8s.metallb.io/v1beta1',
  kind: 'FRRConfiguration',
  metadata: { name: 'router', namespace: NAMESPACE },
  spec: { bgp: { routers: [{ asn: 64513, prefixes: [PREFIX], neighbors }] } },
})

const skip = await skipWithoutTools()

test('layer2Only stops at the first speaker, and the former values open the gate', {
  skip,
}, async () => {
  await using stack = new AsyncDisposableStack()
  const site = await openToolSite(stack, 4)
  const { server, router } = site.cluster
  await site.shell.run(UPGRADE)
  await eventually(() => server.apply(SESSIONS))
  await router.routes(PREFIX, TWO_NODES)
  await site.runs(/:dev$/)

  await assert.rejects(
    site.shell.run(`${UPGRADE} --set layer2Only=true --timeout=75s`),
    /UPGRADE FAILED/,
  )
  await eventually(async () =>
    assert.match(await site.invalidStates(), /^speaker-.*--layer2-only/m),
  )
  const counts = 'jsonpath={.status.updatedNumberScheduled} updated, {.status.numberReady} ready'
  assert.equal(await site.kubectl('get', 'daemonset/speaker', '-o', counts), '1 updated, 1 ready')
  assert.equal((await router.nodesTo(PREFIX)).length, 1)

  assert.match(await site.shell.run(UPGRADE), /Ferrule drops layer2Only/)
  await router.routes(PREFIX, TWO_NODES)
  await eventually(async () => assert.equal(await site.invalidStates(), ''))
})
