/** Reads a YAML or JSON file of expectations. */
import { Schema } from "effect"
import { Expectation, type PlacedExpectation } from "#model/events/expectation.ts"
import { propertiesOf } from "#properties/expectations.ts"
import { compileCel } from "#properties/expectations/cel.ts"
import { BadInput, nameOf } from "#properties/harness/read/files/bad-input.ts"
import { decodeAt, readDocuments } from "#properties/harness/read/files/decode.ts"
import { badInputAt, childOf, type Located } from "#properties/harness/read/files/documents.ts"
import { builtInKind, builtInResources } from "#model/kinds/catalogue.ts"
import type { Property } from "#properties/property.ts"

const File = Schema.Struct({ expectations: Schema.Array(Expectation) })

/** A kind in the wrong form would select nothing. */
const checkKind = (kind: string, at: Located): void => {
  const meant = builtInResources.map((resource) => [builtInKind(resource)!.kind, resource] as const)
    .find((names) => names.some((one) => one.toLowerCase() === kind.toLowerCase()))?.[0]
  if (meant !== undefined && meant !== kind) throw badInputAt(at, ["select", "kind"], `write the kind as ${meant}`)
}

/** Checks what the schema cannot. Throws BadInput. */
export const placedExpectations = (all: ReadonlyArray<Located>): ReadonlyArray<PlacedExpectation> => {
  const names = new Set<string>()
  return all.map((at) => {
    const expectation = decodeAt(Expectation, at)
    if (names.has(expectation.name)) throw badInputAt(at, ["name"], `two expectations are named ${expectation.name}`)
    names.add(expectation.name)
    checkKind(expectation.select.kind, at)
    const field = expectation.always === undefined ? "eventually" : "always"
    try {
      compileCel(expectation[field]!.trim())
    } catch (error) {
      throw badInputAt(at, [field], `invalid CEL: ${(error as Error).message}`)
    }
    return { expectation, where: `${at.file}:${at.lineAt([field])}` }
  })
}

const itemsIn = (documents: ReadonlyArray<Located>): ReadonlyArray<Located> => documents.flatMap((document) =>
  decodeAt(File, document).expectations.map((_, i) => childOf(document, "expectations", i)))

const compiled = (items: ReadonlyArray<Located>): ReadonlyArray<Property> =>
  placedExpectations(items).flatMap(({ expectation, where }) => propertiesOf(expectation, where))

/** The properties of the expectations in these documents. Throws BadInput. */
export const expectationsIn = (documents: ReadonlyArray<Located>): ReadonlyArray<Property> =>
  compiled(itemsIn(documents))

/** True for a value of `--properties` that names a file of expectations, and no module. */
export const isExpectationsFile = (path: string): boolean => /\.(?:ya?ml|json)$/.test(path)

/** The expectations of a file, not yet compiled. Throws BadInput. */
export const readExpectationItems = (path: string): ReadonlyArray<Located> => {
  const items = itemsIn(readDocuments(path))
  if (items.length === 0) throw new BadInput({ message: `${nameOf(path)} has no expectation` })
  return items
}

export const readExpectations = (path: string): ReadonlyArray<Property> => compiled(readExpectationItems(path))
