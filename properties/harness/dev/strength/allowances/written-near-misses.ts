/** Finds the near misses that tests have as written histories. Each is a call of `expectNearMiss`. */
import { globSync, readFileSync } from "node:fs"

export interface WrittenNearMiss {
  /** The name of the exemption or the known defect. */
  readonly allowance: string
  readonly file: string
}

const callsIn = (file: string): ReadonlyArray<WrittenNearMiss> => {
  const calls = readFileSync(file, "utf8").matchAll(/\bexpectNearMiss\(\s*"([^"]+)"/g)
  const names = new Set(Array.from(calls, ([, name]) => name!))
  return Array.from(names, (allowance) => ({ allowance, file }))
}

export const writtenNearMisses = (): ReadonlyArray<WrittenNearMiss> =>
  globSync("properties/**/*.test.ts").toSorted().flatMap(callsIn)
