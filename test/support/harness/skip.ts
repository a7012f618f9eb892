// Decides whether a test may be skipped because this machine lacks something.

/** The `skip` option of `test` and `suite`: the reason, or false. With CI=true the test runs, and fails. */
export const skipOutsideCi = (why: string | undefined | false): string | false =>
  process.env.CI !== 'true' && (why ?? false)
