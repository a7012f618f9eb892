import assert from 'node:assert/strict'
import test from 'node:test'
import { proxyFor } from './proxy.ts'

const PROXY = 'http://proxy:3128'

for (const [server, exceptions, expected] of [
  ['https://k8s.example.com', '', PROXY],
  ['https://k8s.example.com', '*', undefined],
  ['https://k8s.example.com', 'other.com, example.com', undefined],
  ['https://k8s.example.com', '.example.com', undefined],
  ['https://k8s.example.com', '*.example.com', undefined],
  ['https://example.com', 'example.com', undefined],
  ['https://example.com', '.example.com', PROXY],
  ['https://bad-example.com', 'example.com', PROXY],
  ['https://k8s.example.com:6443', 'example.com:6443', undefined],
  ['https://k8s.example.com:6443', 'example.com:443', PROXY],
  ['https://10.1.2.3:6443', '10.0.0.0/8', undefined],
  ['https://10.1.2.3:6443', '10.1.2.3', undefined],
  ['https://10.1.2.3:6443', '10.1.2.4,2.3', PROXY],
  ['https://[fd00::1]:6443', 'fd00::1', undefined],
  ['https://[fd00::1]:6443', 'fd00::/16', undefined],
  ['https://localhost:6443', '', undefined],
  ['https://127.0.0.1:6443', '', undefined],
] as const) {
  test(`the proxy for ${server} with NO_PROXY=${exceptions}`, () => {
    const variables = { HTTPS_PROXY: PROXY, NO_PROXY: exceptions }
    assert.equal(proxyFor(new URL(server), variables), expected)
  })
}

test('the variables may have small letters, and a proxy no scheme', () => {
  const server = new URL('http://k8s.example.com')
  assert.equal(proxyFor(server, { http_proxy: 'proxy:3128' }), PROXY)
  assert.equal(proxyFor(server, { https_proxy: 'proxy:3128' }), undefined)
})
