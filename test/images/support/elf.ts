// Reads which machine a program or library is for, and which libraries it loads, as readelf does: tests of images need
// this for other architectures too. The offsets are those of 64-bit files, see elf(5).

export interface Program {
  /** 62 is x86-64, and 183 is arm64. */
  readonly machine: number
  readonly libraries: readonly string[]
}

const LOAD = 1
const DYNAMIC = 2
const NEEDED = 1
const STRING_TABLE = 5

/** Undefined when the file is something else. */
export function readProgram(file: Buffer): Program | undefined {
  if (file.length < 64 || file.readUInt32BE(0) !== 0x7f454c46) return undefined
  const number = (at: number) => Number(file.readBigUInt64LE(at))
  const segments = Array.from({ length: file.readUInt16LE(56) }, (_, index) => {
    const at = number(32) + index * file.readUInt16LE(54)
    return {
      type: file.readUInt32LE(at),
      offset: number(at + 8),
      address: number(at + 16),
      size: number(at + 32),
    }
  })
  const dynamic = segments.find(({ type }) => type === DYNAMIC)
  const entries = Array.from({ length: (dynamic?.size ?? 0) / 16 }, (_, index) => {
    const at = dynamic!.offset + index * 16
    return { tag: number(at), value: number(at + 8) }
  })
  const table = entries.find(({ tag }) => tag === STRING_TABLE)?.value ?? 0
  const loaded = segments.find(
    ({ type, address, size }) => type === LOAD && address <= table && table < address + size,
  )
  const libraries = entries
    .filter(({ tag }) => tag === NEEDED)
    .map(({ value }) => {
      const at = table - loaded!.address + loaded!.offset + value
      return file.toString('latin1', at, file.indexOf(0, at))
    })
  return { machine: file.readUInt16LE(18), libraries }
}
