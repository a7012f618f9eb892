// Pure. Reads and writes JSON without rounding large whole numbers: an IPv6 pool can have more than 2^53
// addresses.

type Reviver = (key: string, value: unknown, context: { source: string }) => unknown

// ES2026. TypeScript's library does not have these types yet.
const { parse, rawJSON } = JSON as unknown as {
  parse(text: string, reviver: Reviver): unknown
  rawJSON(text: string): unknown
}

export const parseExact = (text: string): unknown =>
  parse(text, (_key, value, { source }) =>
    typeof value === 'number' && !Number.isSafeInteger(value) && /^-?\d+$/.test(source)
      ? BigInt(source)
      : value,
  )

export const printExact = (value: unknown): string =>
  JSON.stringify(value, (_key, child) =>
    typeof child === 'bigint' ? rawJSON(String(child)) : child,
  )
