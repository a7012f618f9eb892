import assert from 'node:assert/strict'
import { test } from 'node:test'
import { equalTrees, parseTree } from '../syntax/tree.ts'
import { withoutCommonRoutes } from './common-routes.ts'

const router = (vrf: string, hosts: readonly number[]) => `router bgp 64500${vrf}
 address-family ipv4 unicast
${hosts.map((host) => `  network 192.0.2.${host}/32 route-map svc-0123456789\n`).join('')}  neighbor 10.0.0.1 activate
 exit-address-family
exit
`
const conf = (main: readonly number[], red: readonly number[]) =>
  router('', main) + router(' vrf red', red)

test('the same routes are left out in each router', () => {
  const text = conf([1, 2, 3], [1, 2])
  assert.deepEqual(withoutCommonRoutes({ wanted: text, running: `!\n${text}` }), {
    wanted: conf([], []),
    running: `!\n${conf([], [])}`,
  })
})

test('the short texts are equal exactly when the whole ones are, in any order of the routers', () => {
  const lists = [[], [1], [2], [1, 2], [1, 3], [2, 3], [1, 2, 3]]
  const texts = lists.flatMap((main) =>
    lists.flatMap((red) => [conf(main, red), router(' vrf red', red) + router('', main)]),
  )
  const areEqual = ({ wanted = '', running = '' }) =>
    equalTrees(parseTree(wanted), parseTree(running))
  for (const wanted of texts) {
    for (const running of texts) {
      const whole = { wanted, running }
      assert.equal(areEqual(withoutCommonRoutes(whole)), areEqual(whole), wanted + running)
    }
  }
})
