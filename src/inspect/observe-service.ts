// Reads the reports about one Service, and explains it. `ferrule explain` and `ferrule ui` both ask here, so they say the same.
import { readServiceReports, type WorldRead } from './asked-world.ts'
import { type ExplainedService, explainedService, type ServiceAsked } from './explained-service.ts'
import type { ObjectReader } from './object-reader.ts'

export async function observeService(
  reader: ObjectReader,
  read: WorldRead,
  asked: ServiceAsked,
): Promise<ExplainedService> {
  return explainedService(asked, read, await readServiceReports(reader, read, asked.service))
}
