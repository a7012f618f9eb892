// Decodes a whole gossip stream at once.
import { StreamReader } from '../../../src/membership/wire/stream.ts'

export const decodeStream = (
  bytes: Uint8Array,
  ...options: ConstructorParameters<typeof StreamReader>
) => new StreamReader(...options).push(bytes)
