// Pure. Parses the body of a review request. The API server sends two sorts of reviews, and both need the same
// answer to a body that is none.
import type * as z from 'zod'
import { issueSentence } from '../config/issue.ts'
import { printPath } from '../config/problem.ts'

export interface BadRequest {
  /** The reason, in a sentence for the answer. */
  readonly rejected: string
}

export function parseBody<Schema extends z.ZodType>(
  schema: Schema,
  what: string,
  body: unknown,
): { readonly review: z.output<Schema> } | BadRequest {
  const parsed = schema.safeParse(body, { reportInput: true, error: issueSentence })
  if (parsed.success) return { review: parsed.data }
  const sentences = parsed.error.issues.map(({ path, message }) => {
    return path.length > 0 ? `${printPath(path)}: ${message}` : message
  })
  return { rejected: `this is no ${what}: ${sentences[0]}` }
}
