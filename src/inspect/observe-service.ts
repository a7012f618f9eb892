// Reads the reports about one Service, and explains it. `ferrule explain` and `ferrule ui` both ask here, so they say the same.
import { historyOfService } from '../report/history/entries.ts'
import { readServiceReports, type WorldRead } from './asked-world.ts'
import { type ExplainedService, explainedService, type ServiceAsked } from './explained-service.ts'
import type { ObjectReader } from './object-reader.ts'

export async function observeService(
  reader: ObjectReader,
  read: WorldRead,
  asked: ServiceAsked,
): Promise<ExplainedService> {
  const [reports, history] = await Promise.all([
    readServiceReports(reader, read, asked.service),
    reader.history?.(),
  ])
  const explained = explainedService(asked, read, reports)
  if (!history) return explained
  const context = {
    ...explained.context,
    history: historyOfService(history, asked.service, explained.verdicts),
  }
  return { ...explained, context }
}
