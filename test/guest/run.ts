// `node test/guest/run.ts COMMAND…` runs a command as root on user-mode Linux, prints its output, and exits with its code.
// The guest has no network device. It starts in this folder with this environment, and sees the files of this machine, but
// its writes stay in its memory. The runner starts the files of test/guest in this way.
import { copyFileSync, existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { guestDir, guestFiles, hasGuest } from '../../tools/setup/guest-kernel.ts'
import { type FileReport, REPORT_MARK } from '../runner/file-report.ts'
import { type TemporaryFolder, temporaryFolder } from '../support/harness/folder.ts'
import { skipOutsideCi } from '../support/harness/skip.ts'

/** The host gives only the pages that the guest touches. */
const MEMORY = '3072M'

const dir = guestDir(process.env)
const { kernel, modules, busybox } = guestFiles(dir)
const command = process.argv.slice(2)
if (command.length === 0) throw new Error('usage: node test/guest/run.ts COMMAND [ARGUMENT…]')
process.exitCode = (await hasGuest(dir)) ? await runInGuest() : reportMissing()

async function runInGuest(): Promise<number> {
  const variables = Object.entries(process.env).map(([name, value]) => `${name}=${value}`)
  const words = ['--ignore-environment', '--chdir', process.cwd(), ...variables, ...command]
  using job = temporaryFolder({ modules, output: '', command: `${words.join('\0')}\0` })
  const options = [`mem=${MEMORY}`, `initrd=${await packInitrd(job)}`, `uml_dir=${job.dir}`]
  const consoles = ['con=null', 'con0=null,fd:1', 'quiet']
  // The guest's memory is a file in TMPDIR.
  const env = { TMPDIR: '/dev/shm', LD_PRELOAD: await libraryForAmx(job) }
  const guest = execa(
    'taskset',
    ['--cpu-list', chooseProcessor(), kernel, ...options, ...consoles, `job=${job.dir}`],
    // At its end the kernel kills its whole process group.
    { env, stdin: 'ignore', all: true, reject: false, detached: true },
  )
  for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => guest.kill())
  const follow = ['--follow', '--lines=+1', '--sleep-interval=0.1', `--pid=${guest.pid}`]
  for await (const line of execa('tail', [...follow, job.path('output')], { buffer: false })) {
    if (line.startsWith(REPORT_MARK) && process.send) {
      process.send(JSON.parse(line.slice(REPORT_MARK.length)))
    } else console.log(line)
  }
  const { all } = await guest
  if (existsSync(job.path('code'))) return Number(readFileSync(job.path('code'), 'utf8'))
  console.error(`The guest ended before the command did. Its console:\n${all}`)
  return 1
}

/** Returns the path of an archive with the first process and what it needs to mount the root. */
async function packInitrd(job: TemporaryFolder): Promise<string> {
  const files = {
    init: join(import.meta.dirname, 'support/init'),
    busybox,
    'overlay.ko': join(modules, readdirSync(modules)[0]!, 'kernel/fs/overlayfs/overlay.ko'),
  }
  for (const [name, from] of Object.entries(files)) copyFileSync(from, job.path(name))
  const input = Object.keys(files).join('\n')
  const stdout = { file: job.path('initrd') }
  await execa(busybox, ['cpio', '-o', '-H', 'newc'], {
    cwd: job.dir,
    input,
    stdout,
    encoding: 'buffer',
  })
  return stdout.file
}

/** Returns the path of a library without which the kernel cannot start a process on this processor, if it needs one. */
async function libraryForAmx(job: TemporaryFolder): Promise<string | undefined> {
  if (!readFileSync('/proc/cpuinfo', 'utf8').includes('amx_tile')) return undefined
  const source = join(import.meta.dirname, 'support/amx.c')
  await execa('gcc', ['-shared', '-fPIC', '-Wall', '-o', job.path('amx.so'), source])
  return job.path('amx.so')
}

/**
 * Each system call of the guest passes between two processes of the host, which is much faster on one processor. Guests
 * that the runner starts at the same time get different ones.
 */
function chooseProcessor(): string {
  const allowed = /^Cpus_allowed_list:\s(.+)$/m.exec(readFileSync('/proc/self/status', 'utf8'))![1]!
  const processors = allowed.split(',').flatMap((range) => {
    const [first = 0, last = first] = range.split('-').map(Number)
    return Array.from({ length: last - first + 1 }, (_, offset) => first + offset)
  })
  return String(processors[Number(process.env.TEST_SLOT ?? process.pid) % processors.length])
}

function reportMissing(): number {
  const why = `there is no user-mode Linux in ${dir}: run "npm run setup"`
  if (!process.send || !skipOutsideCi(why)) throw new Error(why)
  const nothing = { passed: 0, seconds: 0, failures: [], figures: [] }
  const report: FileReport = {
    file: command.at(-1)!,
    skipped: 1,
    skippedBecause: [why],
    ...nothing,
  }
  process.send(report)
  return 0
}
