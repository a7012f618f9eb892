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
  source.writes.setServices(writes)
  return source.writes.flush()
}

export function writeCounters(
  source: ObjectSource,
  name: string,
  counters: PoolCounters,
): Promise<void> {
  source.writes.setPools(new Map([[name, counters]]))
  return source.writes.flush()
}

export function writeObjects(
  source: ObjectSource,
  kind: string,
  labels: Labels,
  desired: readonly StatusObject[],
): Promise<void> {
  source.writes.setObjects(kind, labels, desired)
  return source.writes.flush()
}
