import assert from 'node:assert/strict'
import test from 'node:test'
import { parse } from 'yaml'
import type { RawObject } from '../api/kinds.ts'
import { secretFrom, storedSecret } from './written-secret.ts'

const secret = (fields: object): RawObject => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: 'bgp' },
  ...fields,
})

for (const [password, isRight] of [
  ['YmdwLXBhc3M=', true],
  ['YmdwLXBh\nc3M=\n', true],
  ['', true],
  ['lighthouse9', false],
  ['YmdwLX!BhcHM=', false],
] as const) {
  test(`the data of a Secret: ${JSON.stringify(password)} is ${isRight ? '' : 'not '}base64`, () => {
    const { raw, remarks } = storedSecret(secret({ data: { password, username: 'YQ==' } }))
    assert.equal(remarks.length === 0, isRight)
    assert.ok(password === '' || !remarks.join().includes(password))
    const kept = isRight ? { password, username: 'YQ==' } : { username: 'YQ==' }
    assert.deepEqual(raw, secret({ data: kept }))
  })
}

for (const password of ['czNjcmV0IQ', 'czNjcmV0IQ=', 'czNj cmV0IQ==']) {
  test(`keeps ${password}, which decodes whole, with a remark`, () => {
    const { raw, remarks } = storedSecret(secret({ data: { password } }))
    assert.deepEqual(raw, secret({ data: { password } }))
    assert.match(remarks.join(), /^data\.password: .*padding/)
  })
}

for (const field of ['data', 'stringData']) {
  test(`a password that SOPS encrypted under ${field} is none`, () => {
    const { raw, remarks } = storedSecret(
      secret({ [field]: { password: 'ENC[AES256_GCM,data:xyz=,type:str]' } }),
    )
    assert.deepEqual(remarks, [])
    assert.deepEqual(raw, secret({ data: {}, stringData: {}, encryptedBy: 'SOPS' }))
  })
}

const BASIC = 'kubernetes.io/basic-auth'
for (const [written, name, type] of [
  [`{kind: SealedSecret, spec: {template: {type: ${BASIC}}}}`, 'x', BASIC],
  ['{kind: SealedSecret, spec: {encryptedData: {}}}', 'x', 'Opaque'],
  [`{kind: ExternalSecret, spec: {target: {name: y, template: {type: ${BASIC}}}}}`, 'y', BASIC],
  ['{kind: ExternalSecret, spec: }', 'x', 'Opaque'],
] as const) {
  test(`the Secret that a controller makes of ${written}`, () => {
    const metadata = { name: 'x', namespace: 'metallb-system' }
    const object = { apiVersion: 'a/v1', metadata, ...parse(written) }
    const made = secretFrom(object, 'metallb-system')
    const encryptedBy = `a ${object.kind}`
    assert.deepEqual(made, secret({ type, encryptedBy, metadata: { ...metadata, name } }))
    assert.equal(secretFrom(object, 'elsewhere'), undefined)
  })
}
