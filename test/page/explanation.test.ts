// Drill: manual. Tests in a real browser that a Service on the page of `ferrule ui` opens its explanation.
import assert from 'node:assert/strict'
import { readlinkSync, writeFileSync } from 'node:fs'
import { test } from 'node:test'
import { pathToFileURL } from 'node:url'
import { execa } from 'execa'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { controllerIn, worldOf } from '../support/monitoring/status-scenes.ts'
import { MAIN } from '../support/repository/program.ts'
import { openBrowser, openScene, visit, whyNoBrowser } from './support.ts'

const skip = whyNoBrowser()
const MARKUP = '<img src=x onerror=alert(1)>'
const webWith = (pool: string) => `apiVersion: v1
kind: Service
metadata: {name: web, namespace: shop, annotations: {metallb.io/address-pool: "${pool}"}}
spec: {type: LoadBalancer, clusterIP: 10.96.0.1, ports: [{port: 80}]}
`
const POOL = `apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: {name: a}
spec: {addresses: [192.0.2.0/24]}
`

test('a Service opens the text of explain, by mouse, keyboard and URL', { skip }, async (t) => {
  using files = temporaryFolder({ 'pool.yaml': POOL, 'web.yaml': webWith(`${MARKUP}\\e[2J`) })
  const ferrule = (...args: string[]) =>
    execa(process.execPath, [MAIN, ...args, '--objects', files.dir], { reject: false })
  const ui = ferrule('ui', '--browser=none')
  t.after(() => ui.kill())
  const url = String((await ui[Symbol.asyncIterator]().next()).value)
  await using browser = await openBrowser()
  await using seen = await visit(browser, `${url}?q=web`, { viewport: { width: 375, height: 700 } })
  const { page } = seen
  const [dialog, link] = [page.getByRole('dialog'), page.locator('#addresses a')]
  const showsExplanation = async () => {
    const { stdout } = await ferrule('explain', 'shop/web')
    await eventually(async () => assert.equal(await dialog.locator('pre').textContent(), stdout))
  }

  await link.click()
  await showsExplanation()
  assert.ok((await dialog.innerText()).includes(MARKUP))
  assert.equal(await dialog.locator('img').count(), 0)
  assert.ok((await dialog.boundingBox())!.width <= 375)
  assert.equal(page.url(), `${url}?q=web#explain=shop/web`)
  await page.goBack()
  await dialog.waitFor({ state: 'hidden' })

  await link.press('Enter')
  await dialog.waitFor()
  await page.keyboard.press('Escape')
  await page.waitForURL(`${url}?q=web`)
  await page.locator('#addresses a:focus').waitFor()

  await page.goto('about:blank')
  await page.goto(`${url}#explain=shop/web`)
  await showsExplanation()
  files.write('web.yaml', webWith('a'))
  await dialog.getByText('from pool a').waitFor()
  await dialog.getByRole('button', { name: 'Close' }).click()
  await page.waitForURL(url)
  assert.deepEqual(seen.complaints, [])

  await page.goto(`${url}#explain=shop/gone`)
  await dialog.getByText('There is no such Service.').waitFor()
})

test('the file for the browser leads to the page, in two tabs and after a reload', {
  skip,
}, async (t) => {
  using files = temporaryFolder({ 'pool.yaml': POOL, 'web.yaml': webWith('a') })
  const args = [MAIN, 'ui', '--objects', files.dir, '--browser', files.path('browser')]
  writeFileSync(files.path('browser'), '#!/bin/sh\nln -s "$1" "$0.html"\n', { mode: 0o755 })
  const ui = execa(process.execPath, args, { reject: false })
  t.after(() => ui.kill())
  const file = await eventually(() => readlinkSync(files.path('browser.html')))
  await using browser = await openBrowser()
  await using seen = await visit(browser, 'about:blank')
  for (const page of [seen.page, await seen.page.context().newPage()]) {
    await page.goto(pathToFileURL(file).href, { waitUntil: 'commit' })
    await page.locator('#addresses a').click()
    await page.reload()
    await page.getByRole('dialog').getByText('from pool a').waitFor()
  }
})

test('the page of a controller has no such link', { skip }, async () => {
  await using scene = await openScene({ controller: controllerIn(worldOf()) })
  await using browser = await openBrowser()
  await using seen = await visit(browser, `${scene.url}#explain=default/web`)
  await seen.page.locator('#addresses tbody tr').first().waitFor()
  assert.equal(await seen.page.locator('#addresses a, dialog').count(), 0)
})
