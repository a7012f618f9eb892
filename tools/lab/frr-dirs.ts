// Gives one FRR its own run, config and state directories, mounted at the paths that are built into the
// daemons. Separate from frr.ts, which starts the daemons and works with the outside paths only.
import { chown, lchown, mkdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { type FileOwner, replaceFile } from '../../src/tasks/replace-file.ts'
import { anyExists } from '../setup/packages.ts'
import type { Netns } from './netns.ts'

export interface FrrPlace {
  /** Network namespace of the daemons. Default: the caller's. */
  netns?: Netns
  /** For run/, etc/ and state/ of this FRR. The caller removes it. */
  dir: string
  /** Root directory of an unpacked FRR. Default: the machine's FRR. */
  root?: string
  hostname?: string
  /** Text of frr.conf. Default: the file that exists already, or an empty one. */
  config?: string
}

// Each process mounts the directories in a mount namespace of its own. FRR's options are not enough: none
// moves the sockets of FRR 10's mgmtd. It also lets the machine's FRR and an unpacked one run with the same
// flags. From outside, the sockets are in `dir`. The script is a fixed text and gets its values as arguments,
// so no value needs quoting.
const ENTER = `set -e
root=$1 dir=$2 name=$3; shift 3
hostname "$name"
for at in run:run/frr etc:etc/frr state:var/lib/frr state:var/tmp/frr; do
  mount --bind "$dir/\${at%%:*}" "$root/\${at#*:}"
done
[ -n "$root" ] || exec "$@"
for at in dev proc sys; do mount --rbind "/$at" "$root/$at"; done
exec chroot "$root" "$@"`

const MOUNT_POINTS = ['run/frr', 'etc/frr', 'var/lib/frr', 'var/tmp/frr', 'dev', 'proc', 'sys']

/** Makes the directories, owned by FRR's user, and the files that vtysh needs. */
export async function prepareDirs(place: FrrPlace): Promise<void> {
  const { root = '/', dir } = place
  const owner = await frrUser(root)
  for (const point of MOUNT_POINTS) await mkdir(join(root, point), { recursive: true })
  for (const name of ['run', 'etc', 'state']) {
    await mkdir(join(dir, name), { recursive: true })
    await chown(join(dir, name), owner.uid, owner.gid)
  }
  await writeConfig(join(dir, 'etc'), place, owner)
}

/** The command line that runs a program as the daemons run: with their network, paths and root. */
export function commandInside(options: FrrPlace, argv: readonly string[]): string[] {
  const { netns, root = '', dir } = options
  const hostname = options.hostname ?? netns?.name ?? 'frr'
  const inside = [
    'unshare',
    '--mount',
    '--uts',
    'sh',
    '-c',
    ENTER,
    'enter',
    root,
    dir,
    hostname,
    ...argv,
  ]
  return netns ? netns.command(inside) : inside
}

async function writeConfig(configDir: string, options: FrrPlace, owner: FileOwner): Promise<void> {
  const files: [string, string | undefined][] = [
    ['vtysh.conf', 'service integrated-vtysh-config\n'],
    ['frr.conf', options.config],
  ]
  for (const [name, text] of files) {
    const path = join(configDir, name)
    if (text === undefined && (await anyExists([path]))) await lchown(path, owner.uid, owner.gid)
    else await replaceFile(path, text ?? '', { owner })
  }
}

/** Read from the daemons' root, because the user `frr` may have another number there than on this machine. */
async function frrUser(root: string): Promise<FileOwner> {
  const passwd = await readFile(join(root, 'etc/passwd'), 'utf8')
  const [, , uid, gid] =
    passwd
      .split('\n')
      .find((line) => line.startsWith('frr:'))
      ?.split(':') ?? []
  if (!uid || !gid)
    throw new Error(`no user frr in ${join(root, 'etc/passwd')}: is FRR installed there?`)
  return { uid: Number(uid), gid: Number(gid) }
}
