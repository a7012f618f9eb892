// Gathers the rules of the hand-over, and hides its secrets. They are plain numbers, which the redactor cannot tell from others.
import { unlessMissing } from '../handover/programs.ts'
import { handoverTable } from '../handover/rules/ruleset.ts'
import { TUNNEL_DEVICE } from '../handover/tunnel.ts'
import type { Collection } from './collection.ts'

/** Adds nothing for a node without the tables. */
export async function gatherHandover(
  files: Collection,
  folder: string,
  nft: (args: readonly string[]) => Promise<string>,
): Promise<void> {
  const path = `${folder}/handover.nft`
  await files.try(path, async () => {
    const tables = ([4, 6] as const).map((family) =>
      unlessMissing(nft(['--terse', 'list', 'table', ...handoverTable(family).split(' ')])),
    )
    const text = withoutSecrets((await Promise.all(tables)).join('\n')).trim()
    if (text !== '') files.addText(path, `${text}\n`, 'rules and counters of the hand-over')
  })
}

/** For a table without its elements, of any release. Hides seeds, signatures and MAC addresses, which the tunnel keeps secret. */
const withoutSecrets = (table: string): string =>
  table.replaceAll(
    /(?<=\bseed |ether saddr |(?:tcp window|udp length|ip id|flowlabel|@nh,\d+,\d+) (?:set |& \w+ == )?)[\da-fx:]+\b/g,
    '***',
  )

/** For the output of `ip -json`. Hides the VNI, the MAC addresses, and the link-local address that has one in it. */
export function withoutTunnelKeys(json: string): string {
  const hide = (key: string, value: unknown) =>
    ['address', 'lladdr', 'id'].includes(key) || /^fe80::.*ff:fe/.test(String(value))
      ? '***'
      : value
  const rows: { ifname?: string; dev?: string }[] = JSON.parse(json || '[]')
  const texts = rows.map((row) =>
    JSON.stringify(row, (row.ifname ?? row.dev) === TUNNEL_DEVICE ? hide : undefined),
  )
  return `[${texts.join()}]`
}
