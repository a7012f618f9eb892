// Pure. The error responses of the API server as an `ApiError`, so that callers can tell a missing object
// from a missing permission.

/** Kubernetes' `Status` object, as far as Ferrule reads it. */
interface Status {
  readonly kind?: string
  readonly code?: number
  readonly reason?: string
  readonly message?: string
  readonly details?: {
    readonly retryAfterSeconds?: number
    readonly causes?: readonly { readonly reason?: string }[]
  }
}

export interface ErrorResponse {
  /** The HTTP status code. */
  readonly status: number
  /** One word: `Forbidden`, `Expired`, `Conflict`, … */
  readonly reason: string
  /** The server's own sentence. */
  readonly detail: string
  readonly retryAfterMs?: number
  /** More words, like `ResourceVersionTooLarge`. */
  readonly causes: readonly string[]
}

export class ApiError extends Error implements ErrorResponse {
  override readonly name = 'ApiError'
  readonly status: number
  readonly reason: string
  readonly detail: string
  readonly retryAfterMs?: number
  readonly causes: readonly string[]

  /** `request` is a verb and a path. It holds no header, because errors are logged. */
  constructor(request: string, response: ErrorResponse) {
    const { status, reason, detail, causes, retryAfterMs } = response
    super(`${request}: ${status} ${reason}${detail === '' ? '' : `: ${detail}`}`)
    this.status = status
    this.reason = reason
    this.detail = detail
    this.causes = causes
    if (retryAfterMs !== undefined) this.retryAfterMs = retryAfterMs
  }
}

export const isStatus = (error: unknown, ...statuses: number[]): error is ApiError =>
  error instanceof ApiError && statuses.includes(error.status)

/** The answer of the API server behind an error; of several failed writes, that of the first. */
export function apiErrorIn(error: unknown): ApiError | undefined {
  if (error instanceof ApiError) return error
  return error instanceof Error && error.cause ? apiErrorIn(error.cause) : undefined
}

/** The reason of a write without an answer, while the API server answers other requests. */
const NO_ANSWER = 'NoAnswer'

export const noAnswer = (request: string, timeoutMs: number): ApiError =>
  new ApiError(request, {
    status: 504,
    reason: NO_ANSWER,
    detail: `no answer within ${timeoutMs / 1000} s, although the API server answers other requests; an admission webhook may hang`,
    causes: [],
  })

/** The sentence of RBAC. It concerns every object of the kind, and an API server that has just started says it, too. */
const NO_PERMISSION = /User ".*" cannot \w+ resource /

/** 4xx answers that say nothing about the object: no login, no such object, another version, too busy. */
const NOT_ABOUT_OBJECT: ReadonlySet<number> = new Set([401, 404, 408, 409, 429])

/** An admission webhook does not answer, and its configuration says that nothing passes without it. */
export const isWebhookOutage = ({ status, reason, detail }: ErrorResponse): boolean =>
  reason === NO_ANSWER || (status === 500 && detail.includes('failed calling webhook'))

/**
 * Whether the API server rejects a write because of its object: a policy, an admission webhook, a quota or a schema
 * does not allow it. The same write to another object may succeed.
 */
export function isRejection(response: ErrorResponse): boolean {
  if (isWebhookOutage(response)) return true
  const { status, detail } = response
  const isClientError = status >= 400 && status < 500
  return isClientError && !NOT_ABOUT_OBJECT.has(status) && !NO_PERMISSION.test(detail)
}

/** A proxy may answer with a long HTML page; its beginning is enough. */
const DETAIL_MAX = 300

export function parseErrorResponse(http: {
  readonly status: number
  readonly retryAfter?: string | undefined
  readonly body: string
}): ErrorResponse {
  const status = parseStatus(http.body)
  const seconds = Number(http.retryAfter ?? status?.details?.retryAfterSeconds)
  return {
    status: http.status,
    reason: status?.reason ?? 'Unknown',
    detail: (status?.message ?? http.body.trim()).slice(0, DETAIL_MAX),
    causes: (status?.details?.causes ?? []).map(({ reason }) => reason ?? ''),
    ...(seconds >= 0 ? { retryAfterMs: seconds * 1000 } : {}),
  }
}

/** Reads the `Status` in an ERROR event of a watch. HTTP said 200 there, so the code is in the object. */
export function parseErrorEvent(object: unknown): ErrorResponse {
  const { code = 500 } = (object ?? {}) as Status
  return parseErrorResponse({ status: code, body: JSON.stringify(object ?? {}) })
}

function parseStatus(body: string): Status | undefined {
  try {
    const value = JSON.parse(body) as Status | null
    return typeof value === 'object' && value !== null ? value : undefined
  } catch {
    return undefined
  }
}
