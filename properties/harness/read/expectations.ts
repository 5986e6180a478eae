/** Reads a YAML or JSON file of expectations. */
import { Schema } from "effect"
import { propertiesOf } from "#properties/expectations.ts"
import { Expectation } from "#properties/expectations/schema.ts"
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

/** The properties of the expectations in these documents. Throws BadInput. */
export const expectationsIn = (documents: ReadonlyArray<Located>): ReadonlyArray<Property> => {
  const names = new Set<string>()
  return documents.flatMap((document) => decodeAt(File, document).expectations.flatMap((expectation, i) => {
    const at = childOf(document, "expectations", i)
    if (names.has(expectation.name)) throw badInputAt(at, ["name"], `two expectations are named ${expectation.name}`)
    names.add(expectation.name)
    checkKind(expectation.select.kind, at)
    const field = expectation.always === undefined ? "eventually" : "always"
    try {
      return propertiesOf(expectation, `${at.file}:${at.lineAt([field])}`)
    } catch (error) {
      throw badInputAt(at, [field], `invalid CEL: ${(error as Error).message}`)
    }
  }))
}

export const readExpectations = (path: string): ReadonlyArray<Property> => {
  const properties = expectationsIn(readDocuments(path))
  if (properties.length === 0) throw new BadInput({ message: `${nameOf(path)} has no expectation` })
  return properties
}
