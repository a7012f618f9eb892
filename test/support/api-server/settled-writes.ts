// Sets desired statuses in a source, and waits until it has written them.
import type { Labels } from '../../../src/api/fields/selector.ts'
import type {
  ObjectSource,
  PoolCounters,
  ServiceWrite,
  StatusObject,
} from '../../../src/kube/source.ts'

export function writeServices(
  source: ObjectSource,
  writes: readonly ServiceWrite[],
): Promise<void> {
  source.setServiceStatuses(writes)
  return source.settled()
}

export function writeCounters(
  source: ObjectSource,
  name: string,
  counters: PoolCounters,
): Promise<void> {
  source.setPoolStatuses(new Map([[name, counters]]))
  return source.settled()
}

export function writeObjects(
  source: ObjectSource,
  kind: string,
  labels: Labels,
  desired: readonly StatusObject[],
): Promise<void> {
  source.setStatusObjects(kind, labels, desired)
  return source.settled()
}
