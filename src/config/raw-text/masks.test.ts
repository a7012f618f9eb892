import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { answerWithoutSecrets, withoutSecrets } from './masks.ts'

for (const [line, shown = line] of [
  [' neighbor 192.0.2.1 password hush', ' neighbor 192.0.2.1 password ***'],
  [' neighbor 192.0.2.1 password activate', ' neighbor 192.0.2.1 password ***'],
  ['no neighbor fabric password 8 hush hush', 'no neighbor *** password ***'],
  ['\tneighbor 2001:db8::1\tpassword\thush\r', '\tneighbor 2001:db8::1 password ***'],
  ['neighbor 192.0.2.1 pasword hush', 'neighbor 192.0.2.1 ***'],
  ['neighbor 192.0.2.1 123456', 'neighbor 192.0.2.1 ***'],
  ['neighbor 192.0.2.1 remote-as 64512 123456', 'neighbor 192.0.2.1 remote-as 64512 ***'],
  ['neighbor hush password 192.0.2.1', 'neighbor *** password ***'],
  ['neighbor hush password', 'neighbor *** password'],
  ['neighbor hush 192.0.2.1', 'neighbor ***'],
  ['neighbor 192.0.2.1 description it is hush', 'neighbor 192.0.2.1 description ***'],
  ['enable password hush', 'enable password ***'],
  ['  key-string hush', '  key-string ***'],
  [' ip ospf message-digest-key 1 md5 hush', ' ip ospf message-digest-key ***'],
  [' isis password clear hush', ' isis password ***'],
  [' ip rip authentication string hush', ' ip ***'],
  ['NEIGHBOR 192.0.2.1 PASSWORD hush', '***'],
  ['! was hush', '! ***'],
  ['#hush', '***'],
  ['!'],
  [' neighbor racks timers 3 9'],
  ['bgp as-path access-list customers permit _6500[2-4]$'],
  ['ip prefix-list mine seq 5 permit 10.0.0.0/8 le 24'],
] as [string, string?][]) {
  test(`${JSON.stringify(line)} is shown as ${shown.trim()}`, () =>
    assert.equal(withoutSecrets(line), shown))
}

test('a line with a password keeps a name that another line has, too', () => {
  assert.equal(
    withoutSecrets('neighbor a password hush\n\nneighbor a bfd\nneighbor b password hush\n'),
    'neighbor a password ***\n\nneighbor a bfd\nneighbor *** password ***\n',
  )
})

for (const [answer, line, shown] of [
  ['% Unknown command: set foo 1', 'set foo 1', '% Unknown command: set ***'],
  ["% Unknown action 'hush'", 'password a | hush', '% Unknown action ***'],
  ['% Invalid value "ab" at table', 'key-string ab', '% Invalid value *** at table'],
  ['% No such peer 192.0.2.1', 'neighbor 192.0.2.1 pass $&', '% No such peer 192.0.2.1'],
] as const) {
  test(`FRR's answer to "${line}"`, () => assert.equal(answerWithoutSecrets(answer, line), shown))
}

test('every word that the templates write is known; add a new one to keywords.ts', () => {
  const files = globSync(join(import.meta.dirname, '../../../test/cases/*/frr.conf'))
  const lines = files.flatMap((file) =>
    readFileSync(file, 'utf8').split('\n! From ')[0]!.split('\n'),
  )
  const settings = new Set(lines.filter((line) => !/^ *!| (?:password|description) /.test(line)))
  assert.ok(settings.size > 100)
  assert.deepEqual(
    [...settings].filter((line) => withoutSecrets(line) !== line),
    [],
  )
})
