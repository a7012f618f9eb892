// Reads and writes the history in its ConfigMap. It is compressed, because etcd keeps every version for some minutes.
import { gunzipSync, gzipSync } from 'node:zlib'
import { HISTORY_CONFIG_MAP, type History, historySchema } from '../../api/history.ts'
import { isStatus } from '../client/api-error.ts'
import type { Client } from '../client/client.ts'
import { pathOf, RESOURCES } from '../client/resources.ts'
import { applyObject, type Writing } from '../write/write.ts'

const KEY = 'history.json.gz'
const TEXT_BYTES_MAX = 4 * 1024 * 1024

export type StoredHistory = History | 'missing' | 'forbidden' | 'damaged'

export async function readHistory(place: {
  readonly client: Client
  readonly namespace: string
  readonly signal: AbortSignal
}): Promise<StoredHistory> {
  const { client, namespace, signal } = place
  const path = pathOf(RESOURCES.ConfigMap, { namespace, name: HISTORY_CONFIG_MAP })
  try {
    const stored = await client.request<{ binaryData?: Record<string, string> }>({ path, signal })
    return parseHistory(stored.binaryData?.[KEY] ?? '')
  } catch (error) {
    if (isStatus(error, 404)) return 'missing'
    if (isStatus(error, 403)) return 'forbidden'
    throw error
  }
}

function parseHistory(base64: string): History | 'damaged' {
  try {
    const text = gunzipSync(Buffer.from(base64, 'base64'), { maxOutputLength: TEXT_BYTES_MAX })
    return historySchema.parse(JSON.parse(text.toString()))
  } catch {
    return 'damaged'
  }
}

/** RBAC can restrict server-side apply to one name, also when it creates the object. */
export async function writeHistory(
  writing: Writing & { readonly namespace: string },
  history: History,
  ownerReferences: readonly object[],
): Promise<void> {
  const labels = { app: 'metallb', 'app.kubernetes.io/name': 'metallb' }
  const metadata = {
    name: HISTORY_CONFIG_MAP,
    namespace: writing.namespace,
    labels,
    ownerReferences,
  }
  const binaryData = { [KEY]: gzipSync(JSON.stringify(history)).toString('base64') }
  const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata, binaryData }
  await applyObject(writing, {
    resource: RESOURCES.ConfigMap,
    object,
    manager: 'metallb-controller',
  })
}
