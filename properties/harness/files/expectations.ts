/** Reads a YAML or JSON file of expectations. */
import { Schema } from "effect"
import { Expectation, type PlacedExpectation } from "#model/events/expectation.ts"
import { propertiesOf } from "#properties/framework/expectations.ts"
import { compileCel, type Expression } from "#properties/framework/expectations/cel.ts"
import { unknownField } from "#properties/framework/expectations/field-paths.ts"
import { builtInKinds, definedKinds, type KnownKind, kindsNamed } from "#properties/framework/expectations/kinds.ts"
import { BadInput, nameOf } from "#harness/files/bad-input.ts"
import { decodeAt, readOwnDocuments } from "#harness/files/decode.ts"
import { badInputAt, childOf, type Located } from "#harness/files/documents.ts"
import type { Manifest } from "#model/kinds/catalogue.ts"
import { nearestHint } from "#properties/framework/nearest-name.ts"
import type { Property } from "#properties/framework/property.ts"

const File = Schema.Struct({ expectations: Schema.Array(Expectation) })

/** The kinds that a run has beside the built-in ones. */
export interface Definitions {
  /** The CustomResourceDefinitions among these count. */
  readonly objects: ReadonlyArray<Manifest>
  /** False if a client may define more kinds during the run. */
  readonly isComplete: boolean
}

const checkKind = (expectation: Expectation, at: Located, known: ReadonlyArray<KnownKind>, isComplete: boolean) => {
  const given = expectation.select.kind
  if (kindsNamed(given, known).length > 0) return
  const meant = known.find(({ kind, resource }) => [kind.toLowerCase(), resource].includes(given.toLowerCase()))
  if (meant !== undefined) throw badInputAt(at, ["select", "kind"], `write the kind as ${meant.kind}`)
  if (!isComplete || expectation.optional === true) return
  throw badInputAt(at, ["select", "kind"], `unknown kind "${given}": it is not built in, and no manifest defines it`
    + nearestHint("kind", given, known.map(({ group, kind }) => given.includes(".") ? `${kind}.${group}` : kind)))
}

const expressionAt = (at: Located, field: string, source: string): Expression => {
  try {
    return compileCel(source.trim())
  } catch (error) {
    throw badInputAt(at, [field], `invalid CEL: ${(error as Error).message}`)
  }
}

/** Checks what the schema cannot. Throws BadInput. */
export const placedExpectations = (
  all: ReadonlyArray<Located>, { isComplete, objects }: Definitions = { objects: [], isComplete: false }
): ReadonlyArray<PlacedExpectation> => {
  const known = [...builtInKinds, ...definedKinds(objects)]
  const names = new Set<string>()
  return all.map((at) => {
    const expectation = decodeAt(Expectation, at)
    if (names.has(expectation.name)) throw badInputAt(at, ["name"], `two expectations are named ${expectation.name}`)
    names.add(expectation.name)
    checkKind(expectation, at, known, isComplete)
    const field = expectation.always === undefined ? "eventually" : "always"
    const expression = expressionAt(at, field, expectation[field]!)
    const problem = unknownField(expression, kindsNamed(expectation.select.kind, known))
    if (problem !== undefined) throw badInputAt(at, [field], problem)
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
  const items = itemsIn(readOwnDocuments(path))
  if (items.length === 0) throw new BadInput({ message: `${nameOf(path)} has no expectation` })
  return items
}

/** Checks the kinds and fields of a `--properties` file, if it has expectations. Throws BadInput. */
export const checkExpectationsFile = (path: string | undefined, definitions: Definitions): void => {
  if (path !== undefined && isExpectationsFile(path)) placedExpectations(readExpectationItems(path), definitions)
}

export const readExpectations = (path: string): ReadonlyArray<Property> => compiled(readExpectationItems(path))
