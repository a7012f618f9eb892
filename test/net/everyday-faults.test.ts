// Drill: reports. Causes everyday faults with real routers, and asks every command, the log and the page. With ANSWERS=FILE
// the drill appends each answer to that file, for a reader.
import assert from 'node:assert/strict'
import { appendFileSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { execa } from 'execa'
import type { StatusReport } from '../../src/status/status-report.ts'
import { applySamples, bringUp } from '../../tools/lab/demo.ts'
import { attachFrr } from '../../tools/lab/frr.ts'
import { Lab } from '../../tools/lab/lab.ts'
import { uniquePrefix } from '../../tools/lab/netns.ts'
import type { Progress } from '../../tools/lab/output.ts'
import { TOPOLOGIES } from '../../tools/lab/topology.ts'
import { eventually } from '../support/harness/eventually.ts'
import { MAIN } from '../support/repository/program.ts'
import { assertThere, frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { type Asked, asYaml, FAULTS, type FaultSite } from './support/everyday-faults.ts'

const program = [process.execPath, MAIN]
const progress: Progress = { step: (_text, work) => work(), say: () => {} }
/** The hold time of 30 s passes before a session notices a firewall. */
const FAULT_MS = 90_000

for (const version of await frrVersions()) {
  suite(`everyday faults, with ${version.name}`, { skip: skipOf(version) }, () => {
    let lab: Lab
    before(async () => {
      assertThere(version)
      const dir = mkdtempSync(join(tmpdir(), 'ferrule-faults-'))
      const topology = TOPOLOGIES.get('demo')!()
      lab = new Lab({ topology, dir, prefix: uniquePrefix('night'), frrRoot: version.root })
      const options = {
        lab,
        program,
        progress,
        print: () => {},
        signal: new AbortController().signal,
      }
      await bringUp(options)
      await applySamples(options)
    })
    after(() => lab?.[Symbol.asyncDispose]())

    for (const [at, { what, cause, service = 'web', says, by, others }] of FAULTS.entries()) {
      test(what, async () => {
        const ask = askerOf(lab, service)
        await eventually(async () => assert.match(await ask.cluster(), /all is well/))
        await using undo = new AsyncDisposableStack()
        await cause(siteOf(lab, undo, ask.status))
        const wanted = { ...Object.fromEntries(by.map((asked) => [asked, says])), ...others }
        try {
          for (const [asked, words] of Object.entries(wanted)) {
            const answer = ask[asked as Asked]
            await eventually(
              async () => assert.match((await answer()).replace(/\s+/g, ' '), words),
              FAULT_MS,
            )
          }
          // The one cause that the speaker guesses must not appear for a moment, either.
          if (!/password/.test(what)) assert.doesNotMatch(await ask.log(), /passwords differ/)
        } finally {
          if (process.env.ANSWERS) await keep(process.env.ANSWERS, `${at + 1}. ${what}`, ask)
        }
      })
    }
  })
}

async function keep(file: string, title: string, ask: ReturnType<typeof askerOf>) {
  appendFileSync(file, `\n# ${title}\n`)
  for (const [asked, answer] of Object.entries(ask)) {
    appendFileSync(file, `\n## ${asked}\n${await answer()}\n`)
  }
}

async function runOn(lab: Lab, machine: string, argv: readonly string[], reject = true) {
  const [file, ...args] = lab.command(machine, argv)
  return (await execa(file!, args, { all: true, reject })).all
}

function askerOf(lab: Lab, service: string): Record<Asked, () => Promise<string>> {
  const ferrule = (...args: string[]) => runOn(lab, 'n1', [...program, ...args], false)
  const objects = ['--objects', lab.objectsDir]
  const log = () => readFileSync(join(lab.dir, 'speaker-n1.log'), 'utf8')
  const logged = log().length
  const script = "console.log(await (await fetch('http://127.0.0.1:9120/status.json')).text())"
  return {
    status: () => ferrule('status'),
    explain: () => ferrule('explain', `svc/${service}`, ...objects),
    check: () => ferrule('check', ...objects),
    log: async () =>
      log()
        .slice(logged)
        .split('\n')
        .filter((line) => /"level":"(warn|error)|Withdrawn|sessionUp/.test(line))
        .join('\n'),
    page: async () => wordsOf(JSON.parse(await runOn(lab, 'n1', [process.execPath, '-e', script]))),
    cluster: () => ferrule('status', '--all', ...objects),
  }
}

/** The sentences that the page shows. */
function wordsOf({ headline, unreached, problems, speaker }: StatusReport): string {
  return [
    [headline.mood, headline.text, headline.because],
    ...(unreached?.rows ?? []).map(({ service, text, remedy }) => [service, text, remedy]),
    ...problems.rows.map(({ kind, name, message }) => [kind, name, message]),
    ...(speaker?.sessions.rows ?? []).flatMap(({ name, state, because, remedy }) =>
      because ? [[name, state, because, remedy]] : [],
    ),
  ]
    .map((cells) => cells.filter(Boolean).join(' | '))
    .join('\n')
}

function siteOf(lab: Lab, undo: AsyncDisposableStack, status: () => Promise<string>): FaultSite {
  const vtysh = (...lines: string[]) =>
    runOn(lab, 'r1', ['vtysh', ...lines.flatMap((line) => ['-c', line])])
  const configure = (lines: string[]) => vtysh('configure terminal', 'router bgp 64512', ...lines)
  const later = (work: () => Promise<unknown>) => undo.defer(async () => void (await work()))
  // The router pauses after errors, and for good after too many prefixes.
  later(() => vtysh('clear bgp *'))
  return {
    async edit(file, from, to) {
      const text = readFileSync(join(lab.objectsDir, file), 'utf8')
      later(() => lab.writeObjects(file, text))
      await lab.writeObjects(file, text.replace(from, to))
    },
    async add(...objects) {
      undo.defer(() => rmSync(join(lab.objectsDir, 'fault.yaml')))
      await lab.writeObjects('fault.yaml', asYaml(objects))
    },
    async onRouter(lines, back) {
      later(() => configure(back))
      await configure(lines)
    },
    async run(machine, argv, back) {
      await runOn(lab, machine, argv)
      later(() => runOn(lab, machine, back))
    },
    async stopRouter() {
      const router = await attachFrr({
        netns: lab.net.netns('r1'),
        dir: join(lab.dir, 'r1'),
        listen: true,
      })
      await router.kill('bgpd', 'SIGTERM')
      later(() => router.start('bgpd').then(() => runOn(lab, 'r1', ['vtysh', '-b'])))
    },
    until: (words) => eventually(async () => assert.match(await status(), words)),
  }
}
