// Drill: vip. `ferrule vip` checks its key, its capabilities and its interface before it starts.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { skipOutsideCi } from '../support/harness/skip.ts'
import { MAIN } from '../support/repository/program.ts'
import { heldBy, openVipSite } from './support/vip-site.ts'

const skip = skipOutsideCi(process.getuid?.() !== 0 && 'network namespaces need root')

test('a member that could not work says why and ends, but its Pod can be printed', {
  skip,
}, async () => {
  await using site = await openVipSite([4])
  const { netns, args } = site.nodes[0]!
  site.folder.write('short', 'secret\n')
  const start = (before: string[], more: string[] = []) =>
    netns.exec([...before, process.execPath, MAIN, ...args, ...more])
  await assert.rejects(
    start([], [`--key-file=${site.dir}/short`]),
    /--key-file: \S+short must have 16 to 4096 bytes/,
  )
  await assert.rejects(start([], [`--key-file=${site.dir}`]), /--key-file: cannot read .*EISDIR/)
  await assert.rejects(start([], ['status']), /no "ferrule vip" answers at .*ECONNREFUSED/)
  await assert.rejects(
    start(['setpriv', '--bounding-set=-net_raw']),
    /needs the capability NET_RAW/,
  )
  await assert.rejects(
    start(['setpriv', '--bounding-set=-net_admin']),
    /on eth0 without the capability NET_ADMIN/,
  )
  const withoutAny = ['setpriv', '--bounding-set=-net_raw,-net_admin']
  assert.match(await start(withoutAny, ['manifest', '--image=ferrule:dev']), /^kind: Pod$/m)
  await netns.addAddresses('eth0', ['192.0.2.10/32'])
  await assert.rejects(start([]), /eth0 has 192\.0\.2\.10 already; stop the program/)
  assert.deepEqual(await heldBy(netns, site.addresses), site.addresses)
})
