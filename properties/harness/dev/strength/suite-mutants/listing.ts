/** Lists an area's mutants under names that stay the same when other lines of the file change. */
import type { Mutant } from "@stryker-mutator/api/core"
import type { Source } from "#harness/dev/strength/suite-mutants/areas.ts"
import type { Placed } from "#harness/dev/strength/suite-mutants/search.ts"

export interface NamedMutant extends Placed {
  /** "job/pods.ts: if («a < b» → a <= b", with " #2" for the second mutant of that name. */
  readonly name: string
}

/** The characters that a name has of the line before the mutant, of the original, and of the replacement. */
const part_max = 40

const inOneLine = (code: string): string => code.replaceAll(/\s+/g, " ")

const shortened = (code: string): string => (code.length > part_max ? `${code.slice(0, part_max)}…` : code)

const nameOf = ({ fileName, location: { end, start }, replacement }: Mutant, lines: ReadonlyArray<string>): string => {
  const line = lines[start.line]!
  const before = line.slice(0, start.column).trimStart().slice(-part_max)
  const original = line.slice(start.column, start.line === end.line ? end.column : undefined)
  const file = fileName.replace(/^impl\/(controllers\/)?/, "")
  return `${file}: ${before}«${shortened(original)}» → ${shortened(inOneLine(replacement))}`
}

export const named = (mutants: ReadonlyArray<Mutant>, sources: ReadonlyArray<Source>): ReadonlyArray<NamedMutant> => {
  const linesByFile = new Map(sources.map(({ content, name }) => [name, content.split("\n")]))
  const counts = new Map<string, number>()
  return mutants.map((mutant) => {
    const { fileName, id, location } = mutant
    const name = nameOf(mutant, linesByFile.get(fileName)!)
    const count = (counts.get(name) ?? 0) + 1
    counts.set(name, count)
    const lines = [location.start.line + 1, location.end.line + 1] as const
    return { id, file: fileName, lines, name: count === 1 ? name : `${name} #${count}` }
  })
}
