// Pure. Reads and writes JSON without rounding large whole numbers: an IPv6 pool can have more than 2^53
// addresses.

export const parseExact = (text: string): unknown =>
  JSON.parse(text, (_key, value, { source = '' }) =>
    typeof value === 'number' && !Number.isSafeInteger(value) && /^-?\d+$/.test(source)
      ? BigInt(source)
      : value,
  )

export const printExact = (value: unknown): string =>
  JSON.stringify(value, (_key, child) =>
    typeof child === 'bigint' ? JSON.rawJSON(String(child)) : child,
  )
