/** Parses durations into nanoseconds. Source: Go's time.ParseDuration; kube-openapi pkg/validation/strfmt. */
export const second_ns = 1_000_000_000n

/** A schema's format also accepts the aliases, and any word that begins with `word`. */
const units = [
  { symbols: ["ns"], word: "nano", size_ns: 1n },
  { symbols: ["us", "µs", "μs"], word: "micro", size_ns: 1_000n },
  { symbols: ["ms"], word: "milli", size_ns: 1_000_000n },
  { symbols: ["s"], word: "sec", size_ns: second_ns },
  { symbols: ["m"], word: "min", size_ns: 60n * second_ns },
  { symbols: ["h", "hr"], word: "hour", size_ns: 3_600n * second_ns },
  { symbols: ["d"], word: "day", size_ns: 86_400n * second_ns },
  { symbols: ["w", "wk"], word: "week", size_ns: 604_800n * second_ns }
]
const sizeOf = (unit: string): bigint | undefined =>
  units.find(({ symbols, word }) => symbols.includes(unit) || unit.startsWith(word))?.size_ns

/** Such as "-1h2.5s". */
export const parseGoDuration = (text: string): bigint | undefined => {
  if (!/^[+-]?(0|((\d+(\.\d*)?|\.\d+)([nuµμm]?s|m|h))+)$/.test(text)) return undefined
  let total_ns = 0n
  for (const [, whole = "", fraction = "", unit = ""] of text.matchAll(/(\d*)\.?(\d*)(\p{L}+)/gu)) {
    total_ns += (BigInt(whole + fraction) * sizeOf(unit)!) / 10n ** BigInt(fraction.length)
  }
  return text.startsWith("-") ? -total_ns : total_ns
}

/** The format `duration` of a schema, which also has "2d" and "3 weeks". */
export const parseSchemaDuration = (text: string): bigint | undefined => {
  let total_ns = parseGoDuration(text)
  if (total_ns !== undefined) return total_ns
  for (const [, count = "", unit = ""] of text.matchAll(/(?<!\d)(\d+)\s*([A-Za-zµ]+)/g)) {
    const size_ns = sizeOf(unit.toLowerCase())
    if (size_ns !== undefined) total_ns = (total_ns ?? 0n) + BigInt(count) * size_ns
  }
  return total_ns
}
