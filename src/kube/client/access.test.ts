import assert from 'node:assert/strict'
import { chmodSync, writeFileSync } from 'node:fs'
import { delimiter } from 'node:path'
import test from 'node:test'
import { temporaryFolder } from '../../../test/support/harness/folder.ts'
import { kubeconfigAccess, podAccess } from './access.ts'

test('in a Pod, reads the token and the authority again when their files have changed', async () => {
  using files = temporaryFolder({ token: 'one\n', 'ca.crt': 'CA 1' })
  const access = podAccess({ host: 'fd00::1', port: '443', dir: files.dir })
  assert.equal(access.server.href, 'https://[fd00::1]/')
  const first = await access.credentials()
  assert.equal(first.headers.authorization, 'Bearer one')
  assert.equal(first.tls.ca, 'CA 1')
  assert.equal((await access.credentials()).tls, first.tls, 'the same while it is the same')
  files.write('token', 'another\n')
  files.write('ca.crt', 'CA number 2')
  const second = await access.credentials()
  assert.equal(second.headers.authorization, 'Bearer another')
  assert.equal(second.tls.ca, 'CA number 2')
})

test('in a Pod without a token, the error names the missing file', async () => {
  using files = temporaryFolder({ 'ca.crt': 'CA' })
  const access = podAccess({ host: '10.96.0.1', port: '443', dir: files.dir })
  await assert.rejects(access.credentials(), /ENOENT.*token/)
})

const kubeconfig = (user: object, cluster: object = {}) =>
  JSON.stringify({
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': 'c',
    contexts: [{ name: 'c', context: { cluster: 'c', user: 'u' } }],
    clusters: [{ name: 'c', cluster: { server: 'https://k8s.example:6443', ...cluster } }],
    users: [{ name: 'u', user }],
  })

const plugin = (...args: string[]) => ({
  exec: { apiVersion: 'client.authentication.k8s.io/v1', command: 'sh', args: ['-c', ...args] },
})
const CREDENTIAL = JSON.stringify({
  apiVersion: 'client.authentication.k8s.io/v1',
  kind: 'ExecCredential',
  status: { token: 'from-a-plugin' },
})

for (const [name, user, expected] of [
  ['a token', { token: 't' }, 'Bearer t'],
  ['a password', { username: 'u', password: 'p' }, `Basic ${btoa('u:p')}`],
  ['a plugin', plugin(`echo '${CREDENTIAL}'`), 'Bearer from-a-plugin'],
  ['nothing', {}, undefined],
] as const) {
  test(`a kubeconfig with ${name}`, async () => {
    using files = temporaryFolder({ config: kubeconfig(user) })
    const access = await kubeconfigAccess(files.path('config'))
    assert.equal(access.server.href, 'https://k8s.example:6443/')
    assert.equal((await access.credentials()).headers.authorization, expected)
  })
}

test('reads the token file of a kubeconfig, relative to it, again after a 401', async () => {
  using files = temporaryFolder({ config: kubeconfig({ tokenFile: 'login/token' }) })
  files.write('login/token', 'one\n')
  const access = await kubeconfigAccess(files.path('config'))
  assert.equal((await access.credentials()).headers.authorization, 'Bearer one')
  files.write('login/token', 'two')
  access.forget('rejected')
  assert.equal((await access.credentials()).headers.authorization, 'Bearer two')
})

test('runs a plugin that lies beside the kubeconfig, and tells it what kubectl tells', async () => {
  const info = '"$KUBERNETES_EXEC_INFO"'
  // The plugin returns the information that it got as its token.
  const script = `#!/bin/sh\nprintf '{"status":{"token":"%s"}}' "$(printf %s ${info} | base64 -w0)"`
  const exec = { command: './login', interactiveMode: 'Never', provideClusterInfo: true }
  using files = temporaryFolder({
    config: kubeconfig({ exec }, { 'certificate-authority-data': 'Y2E=' }),
    login: script,
  })
  chmodSync(files.path('login'), 0o700)
  const access = await kubeconfigAccess(files.path('config'))
  const { authorization } = (await access.credentials()).headers
  assert.deepEqual(JSON.parse(atob(String(authorization).slice('Bearer '.length))), {
    apiVersion: 'client.authentication.k8s.io/v1',
    kind: 'ExecCredential',
    spec: {
      interactive: false,
      cluster: { server: 'https://k8s.example:6443', 'certificate-authority-data': 'Y2E=' },
    },
  })
})

test('takes a client certificate from a plugin', async () => {
  const status = { clientCertificateData: 'CERTIFICATE', clientKeyData: 'KEY' }
  using files = temporaryFolder({
    config: kubeconfig(plugin(`echo '${JSON.stringify({ status })}'`)),
  })
  const { tls } = await (await kubeconfigAccess(files.path('config'))).credentials()
  assert.deepEqual([String(tls.cert), String(tls.key)], ['CERTIFICATE', 'KEY'])
})

test('acts as another user with all that the kubeconfig says about them', async () => {
  const user = {
    token: 't',
    as: 'jane',
    'as-uid': '7',
    'as-groups': ['ops', 'dev'],
    'as-user-extra': { 'example.com/Reason': ['a', 'b'] },
  }
  using files = temporaryFolder({ config: kubeconfig(user) })
  const { headers } = await (await kubeconfigAccess(files.path('config'))).credentials()
  assert.deepEqual(headers, {
    authorization: 'Bearer t',
    'impersonate-user': 'jane',
    'impersonate-uid': '7',
    'impersonate-group': ['ops', 'dev'],
    'impersonate-extra-example.com%2freason': ['a', 'b'],
  })
})

test('reads the certificates of a kubeconfig again after the server has rejected them', async () => {
  const data = { 'client-certificate-data': btoa('cert'), 'client-key-data': btoa('key') }
  const cluster = { 'certificate-authority-data': btoa('ca'), 'tls-server-name': 'k8s' }
  using files = temporaryFolder({ config: kubeconfig(data, cluster) })
  const access = await kubeconfigAccess(files.path('config'))
  const { tls } = await access.credentials()
  assert.deepEqual([tls.ca, tls.cert, tls.key, tls.servername].map(String), [
    'ca',
    'cert',
    'key',
    'k8s',
  ])
  assert.equal((await access.credentials()).tls, tls)
  files.write('config', kubeconfig({ token: 'new' }, cluster))
  access.forget('rejected')
  const after = await access.credentials()
  assert.equal(after.headers.authorization, 'Bearer new')
  assert.notEqual(after.tls, tls, 'other certificates, other connections')
})

test('reaches a server without TLS', async () => {
  const config = kubeconfig({ token: 't' }, { server: 'http://127.0.0.1:8001' })
  using files = temporaryFolder({ config })
  const access = await kubeconfigAccess(files.path('config'))
  assert.equal((await access.credentials()).headers.authorization, 'Bearer t')
})

for (const [name, user, says] of [
  ['fails', plugin('echo log in first >&2; exit 1'), /user "u" of .*config: log in first$/],
  [
    'is missing',
    { exec: { command: '/no-such-plugin', installHint: 'Install it.' } },
    /there is no \/no-such-plugin\nInstall it\.$/,
  ],
  ['is no program', { exec: { command: '/dev/null' } }, /no \/dev\/null that this user may run$/],
  [
    'prints no JSON',
    plugin('echo token=top-secret'),
    /user "u" of .*: the plugin printed no JSON$/,
  ],
] as const) {
  test(`the error about a plugin that ${name} names the user and no token`, async () => {
    using files = temporaryFolder({ config: kubeconfig(user) })
    const access = await kubeconfigAccess(files.path('config'))
    await assert.rejects(access.credentials(), ({ message }: Error) => says.test(message))
  })
}

test('the error about a kubeconfig without a cluster names the context', async () => {
  using files = temporaryFolder({ config: kubeconfig({}).replace('"clusters"', '"klusters"') })
  await assert.rejects(kubeconfigAccess(files.path('config')), /no cluster for its context "c"/)
})

const named = (name: string, more: object = {}) => ({
  apiVersion: 'v1',
  kind: 'Config',
  ...more,
  contexts: [{ name, context: { cluster: name, user: name } }],
  clusters: [{ name, cluster: { server: `https://${name}.example:6443` } }],
  users: [{ name, user: { token: `token-of-${name}` } }],
})

test('selects another context than the current one, and rejects an unknown one', async () => {
  using files = temporaryFolder({
    config: JSON.stringify({ ...named('a'), 'current-context': 'gone' }),
  })
  const file = files.path('config')
  const access = await kubeconfigAccess(file, 'a')
  assert.equal(access.server.hostname, 'a.example')
  assert.equal(access.context, 'a')
  await assert.rejects(kubeconfigAccess(file, 'b'), /config has no context "b"; there is a$/)
})

test('merges the files of KUBECONFIG: the first definition counts, and missing files are skipped', async () => {
  using files = temporaryFolder({
    one: JSON.stringify(named('a')),
    two: JSON.stringify({ ...named('b', { 'current-context': 'b' }) }),
    three: JSON.stringify({
      ...named('b', { 'current-context': 'a' }),
      users: [{ name: 'b', user: { token: 'another' } }],
    }),
  })
  const list = ['none', 'one', 'two', 'three'].map((name) => files.path(name)).join(delimiter)
  const access = await kubeconfigAccess(list)
  assert.equal(access.context, 'b')
  assert.equal((await access.credentials()).headers.authorization, 'Bearer token-of-b')
  const other = await kubeconfigAccess(list, 'a')
  assert.equal(other.server.hostname, 'a.example')
})

test('the error about a missing kubeconfig names it', async () => {
  await assert.rejects(kubeconfigAccess('/nowhere/config'), /ENOENT.*\/nowhere\/config/)
})

test('ignores the mistakes of entries that the context does not use', async () => {
  const config = named('a', { 'current-context': 'a' })
  using files = temporaryFolder({
    config: JSON.stringify({
      ...config,
      contexts: [...config.contexts, { name: 'misspelt', context: { cluster: '', user: '' } }],
      clusters: [...config.clusters, { name: 'unfinished', cluster: null }],
    }),
  })
  assert.equal((await kubeconfigAccess(files.path('config'))).server.hostname, 'a.example')
})

test('skips an empty file in KUBECONFIG', async () => {
  using files = temporaryFolder({ empty: '', config: kubeconfig({}) })
  const access = await kubeconfigAccess([files.path('empty'), files.path('config')].join(delimiter))
  assert.equal(access.context, 'c')
})

for (const [name, user, expected] of [
  ['a token', { token: 't' }, 'Bearer t'],
  ['a token file', { tokenFile: 'token' }, 'Bearer from-a-file'],
  ['a password', { username: 'u', password: 'p' }, `Basic ${btoa('u:p')}`],
  ['a certificate', { 'client-certificate': 'token', 'client-key-data': btoa('key') }, undefined],
] as const) {
  test(`does not run the plugin of a user with ${name}`, async () => {
    const config = kubeconfig({ ...user, ...plugin('exit 1') })
    using files = temporaryFolder({ config, token: 'from-a-file' })
    const access = await kubeconfigAccess(files.path('config'))
    assert.equal((await access.credentials()).headers.authorization, expected)
  })
}

test('uses the authority of the cluster when the context has no user', async () => {
  const config = JSON.parse(kubeconfig({}, { 'certificate-authority-data': btoa('ca') }))
  using files = temporaryFolder({ config: JSON.stringify({ ...config, users: null }) })
  const { tls } = await (await kubeconfigAccess(files.path('config'))).credentials()
  assert.equal(String(tls.ca), 'ca')
})

test('finds each certificate relative to the kubeconfig that names it', async () => {
  const user = { 'client-certificate': 'cert', 'client-key': 'key' }
  const { users, ...rest } = JSON.parse(kubeconfig(user, { 'certificate-authority': 'ca' }))
  using files = temporaryFolder({
    'a/config': JSON.stringify(rest),
    'a/ca': 'CA',
    'b/config': JSON.stringify({ users }),
    'b/cert': 'CERTIFICATE',
    'b/key': 'KEY',
  })
  const list = [files.path('a/config'), files.path('b/config')].join(delimiter)
  const { tls } = await (await kubeconfigAccess(list)).credentials()
  assert.deepEqual([tls.ca, tls.cert, tls.key].map(String), ['CA', 'CERTIFICATE', 'KEY'])
})

test('takes the token of the auth-provider oidc', async () => {
  const token = [{}, { exp: 2 ** 40 }, '']
    .map((part) => btoa(JSON.stringify(part)).replaceAll('=', ''))
    .join('.')
  const user = { 'auth-provider': { name: 'oidc', config: { 'id-token': token } } }
  using files = temporaryFolder({ config: kubeconfig(user) })
  const access = await kubeconfigAccess(files.path('config'))
  assert.equal((await access.credentials()).headers.authorization, `Bearer ${token}`)
})

test('the error about invalid YAML names the file and the line, and quotes no token', async () => {
  using files = temporaryFolder({ config: 'users:\n- user: {token: top-secret}}\n' })
  await assert.rejects(kubeconfigAccess(files.path('config')), ({ message }: Error) => {
    assert.doesNotMatch(message, /top-secret/)
    assert.match(message, /config: .* line 2/)
    return true
  })
})

for (const encoding of ['utf8', 'utf16le'] as const) {
  test(`reads a kubeconfig and the files that it names in ${encoding} with a byte order mark`, async () => {
    using files = temporaryFolder()
    const user = { tokenFile: 'token', 'client-certificate': 'tls.crt', 'client-key': 'tls.key' }
    const config = kubeconfig(user, { 'certificate-authority': 'ca.crt' })
    const texts = { config, token: 't', 'ca.crt': 'CA', 'tls.crt': 'CERT', 'tls.key': 'KEY' }
    for (const [name, text] of Object.entries(texts)) {
      writeFileSync(files.path(name), `\ufeff${text}\r\n`, encoding)
    }
    const { headers, tls } = await (await kubeconfigAccess(files.path('config'))).credentials()
    assert.equal(headers.authorization, 'Bearer t')
    assert.deepEqual([tls.ca, tls.cert, tls.key].map(String), ['CA\n', 'CERT\n', 'KEY\n'])
  })
}

test('accepts Latin-1 in a comment of a kubeconfig, but not in its credentials', async () => {
  using files = temporaryFolder()
  const read = async (user: object) => {
    writeFileSync(files.path('config'), `# Zürich\n${kubeconfig(user)}`, 'latin1')
    return await (await kubeconfigAccess(files.path('config'))).credentials()
  }
  writeFileSync(files.path('token'), 'grün', 'latin1')
  assert.equal((await read({ token: 't' })).headers.authorization, 'Bearer t')
  await assert.rejects(read({ username: 'u', password: 'grün' }), /config: a value .* not UTF-8/)
  await assert.rejects(read({ tokenFile: 'token' }), /token: a value .* not UTF-8/)
})
