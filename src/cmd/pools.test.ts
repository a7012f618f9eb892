// The commands over a folder whose pools reserve and retain addresses.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { execa } from 'execa'
import { eventually } from '../../test/support/harness/eventually.ts'
import {
  serviceYaml,
  type TemporaryFolder,
  temporaryFolder,
} from '../../test/support/harness/folder.ts'
import { runCommand } from '../../test/support/harness/run-command.ts'
import { MAIN } from '../../test/support/repository/program.ts'

const poolYaml = (more: string) => `
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: { name: p, namespace: metallb-system }
spec: { addresses: [192.0.2.0/29], ${more} }
`
const NO_PORTS = ['--port=0', '--metrics-plain-port=0', '--health-probe-port=0']

const ferrule = ({ dir }: TemporaryFolder, ...args: string[]) =>
  execa(process.execPath, [MAIN, ...args, '--objects', dir], { reject: false })

const statusOf = (folder: TemporaryFolder, path: string) =>
  readFileSync(folder.path(`.status/${path}.yaml`), 'utf8')
const addressesOf = (folder: TemporaryFolder, name: string) =>
  statusOf(folder, `Service/default/${name}`).match(/(?<=ip: )\S+/g)

test('a retained address outlives the controller, and a mistake in the pool', async () => {
  using folder = temporaryFolder({
    'pool.yaml': poolYaml('retainFor: 1h'),
    'web.yaml': serviceYaml('web'),
  })
  const controller = ferrule(folder, 'controller', ...NO_PORTS)
  try {
    await eventually(() => assert.deepEqual(addressesOf(folder, 'web'), ['192.0.2.0']))
    folder.remove('web.yaml')
    await eventually(() =>
      assert.match(statusOf(folder, 'IPAddressPool/metallb-system/p'), /serviceName: web/),
    )
  } finally {
    controller.kill('SIGKILL')
    await controller
  }
  folder.write('pool.yaml', poolYaml('retainFor: 1d'))
  await ferrule(folder, 'controller', '--once')
  folder.write('pool.yaml', poolYaml('retainFor: 1h'))
  folder.write('stranger.yaml', serviceYaml('stranger'))
  await ferrule(folder, 'controller', '--once')
  assert.deepEqual(addressesOf(folder, 'stranger'), ['192.0.2.1'])
  folder.write('web.yaml', serviceYaml('web'))
  await ferrule(folder, 'controller', '--once')
  assert.deepEqual(addressesOf(folder, 'web'), ['192.0.2.0'])
})

test('check warns of a reservation, a count and an external address that do not take effect', async () => {
  using folder = temporaryFolder({ 'pool.yaml': poolYaml(''), 'web.yaml': serviceYaml('web') })
  await ferrule(folder, 'controller', '--once')
  const reservation = '{ addresses: [192.0.2.0], namespace: default, serviceName: shop }'
  folder.write('pool.yaml', poolYaml(`reservations: [${reservation}]`))
  const counted = 'name: web\n  annotations: { ferrule.dev/address-count: "2" }'
  const web = serviceYaml('web', '  externalIPs: [192.0.2.7]\n').replace('name: web', counted)
  folder.write('web.yaml', web)
  const { stderr, exitCode } = await runCommand('check', '--objects', folder.dir)
  assert.match(stderr, /keeps 192.0.2.0, against the reservation of .*default\/shop/)
  assert.match(stderr, /keeps what it has: .*maxAddressesPerService/)
  assert.match(stderr, /spec.externalIPs\[0\].*192.0.2.7 is in pool "p"/)
  assert.equal(exitCode, 0)
})
