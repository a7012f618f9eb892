// A registry on loopback that asks for a password. While it is open, the Docker clients of this process are logged in.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { ARCHITECTURES } from '../../../tools/images/architecture.ts'
import type { Netns } from '../../../tools/lab/netns.ts'
import { anyExists } from '../../../tools/setup/packages.ts'
import { eventually } from '../../support/harness/eventually.ts'
import { freePort } from '../../support/harness/free-port.ts'
import { skipOutsideCi } from '../../support/harness/skip.ts'
import { skipWithoutDocker } from './container-images.ts'

const REGISTRY = '/usr/bin/docker-registry'
const AUTH = btoa('tester:password')
/** The password as bcrypt hashes it. */
const HASHED = 'tester:$2b$05$abcdefghijklmnopqrstuuWG29KuyeAicPCJODk1zjyGvyQUU2awu'

export async function skipWithoutRegistry(): Promise<string | false> {
  const why = !(await anyExists([REGISTRY])) && 'there is no docker-registry: run npm run setup'
  return (await skipWithoutDocker()) || skipOutsideCi(why)
}

export interface TestRegistry extends AsyncDisposable {
  readonly host: string
  /** Writes what `docker login` writes, for another name of this registry. */
  logIn(host: string): Promise<void>
  /** The digest of the list of architectures, from the registry itself. */
  digestOf(repository: string, tag: string): Promise<string>
  /** Serves the same images on the loopback of another machine, under the same name and without a password. */
  serveIn(netns: Netns): Promise<void>
}

export async function openRegistry(dir: string): Promise<TestRegistry> {
  const host = `127.0.0.1:${await freePort()}`
  await mkdir(dir)
  await writeFile(join(dir, 'passwords'), `${HASHED}\n`)
  const config = {
    version: '0.1',
    storage: { filesystem: { rootdirectory: join(dir, 'storage') } },
    http: { addr: host },
  }
  const auth = { htpasswd: { realm: 'test', path: join(dir, 'passwords') } }
  // JSON is YAML too.
  await writeFile(join(dir, 'registry.json'), JSON.stringify({ ...config, auth }))
  await writeFile(join(dir, 'open.json'), JSON.stringify(config))
  const servers = [spawn(REGISTRY, ['serve', join(dir, 'registry.json')], { stdio: 'ignore' })]
  await eventually(async () => assert.equal((await fetch(`http://${host}/v2/`)).status, 401))
  const auths: Record<string, object> = {}
  const logIn = async (name: string) => {
    auths[name] = { auth: AUTH }
    await writeFile(join(dir, 'config.json'), JSON.stringify({ auths }))
  }
  await logIn(host)
  process.env.DOCKER_CONFIG = dir
  return {
    host,
    logIn,
    digestOf: (repository, tag) => digestAt(`http://${host}/v2/${repository}/manifests/${tag}`),
    async serveIn(netns) {
      const [file = '', ...args] = netns.command([REGISTRY, 'serve', join(dir, 'open.json')])
      servers.push(spawn(file, args, { stdio: 'ignore' }))
      const listening = ['ss', '--no-header', '--tcp', '--listening', 'src', host]
      await eventually(async () => assert.match(await netns.exec(listening), /LISTEN/))
    },
    async [Symbol.asyncDispose]() {
      delete process.env.DOCKER_CONFIG
      for (const server of servers) if (server.kill()) await once(server, 'exit')
    },
  }
}

async function digestAt(url: string): Promise<string> {
  const answer = await fetch(url, {
    headers: {
      Accept: 'application/vnd.docker.distribution.manifest.list.v2+json',
      Authorization: `Basic ${AUTH}`,
    },
  })
  assert.equal(answer.status, 200)
  const { manifests } = (await answer.json()) as {
    readonly manifests: readonly { readonly platform: { readonly architecture: string } }[]
  }
  const architectures = manifests.map(({ platform }) => platform.architecture)
  assert.deepEqual(architectures.sort(), [...ARCHITECTURES].sort())
  return answer.headers.get('docker-content-digest')!
}
