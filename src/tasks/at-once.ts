// Pure. Runs several tasks at the same time. One that fails does not stop the others, and the caller gets
// the errors after all have ended: while FRR is down, the controller must still write statuses.

/** Runs a few tasks that have been started already. */
export async function together(tasks: readonly Promise<unknown>[]): Promise<void> {
  const settled = await Promise.allSettled(tasks)
  const errors = settled.flatMap((result) => (result.status === 'rejected' ? [result.reason] : []))
  if (errors.length === 1) throw errors[0]
  if (errors.length > 1) throw new AggregateError(errors)
}

/** Calls `work` for every item, for at most `atOnce` of them at the same time. */
export async function forEachAtOnce<T>(
  items: Iterable<T>,
  atOnce: number,
  work: (item: T) => Promise<void>,
): Promise<void> {
  const errors: unknown[] = []
  const queue = Iterator.from(items)
  const worker = async () => {
    for (let next = queue.next(); !next.done; next = queue.next()) {
      await work(next.value).catch((error: unknown) => errors.push(error))
    }
  }
  await Promise.all(Array.from({ length: atOnce }, worker))
  if (errors.length === 1) throw errors[0]
  // One cause is enough for a person: of thousands of writes, most fail for the same reason.
  if (errors.length > 1) throw new Error(`${errors.length} writes failed`, { cause: errors[0] })
}
