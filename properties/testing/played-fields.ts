/** Compares the objects of a suite's runs with the table of fields. */
import { specifiedName } from "#model/controllers/names.ts"
import type { Line } from "#model/events.ts"
import { type Field, type Struct, structOf } from "#model/objects/fields/tree.ts"
import { builtInKind, builtInResources } from "#model/kinds/catalogue.ts"
import { kindsWithoutRows } from "#model/objects/fields/cluster.ts"
import type { Row } from "#model/objects/fields/row.ts"
import { isChange } from "#properties/framework/history.ts"
import { checkedWith } from "#harness/spec/components.ts"

type Fields = Readonly<Record<string, unknown>>

const structs: ReadonlyMap<string, Struct> = new Map(
  builtInResources
    .filter((resource) => !(builtInKind(resource)!.kind in kindsWithoutRows))
    .map((resource) => [resource, structOf(builtInKind(resource)!.schema)])
)

const enumOf = ({ schema }: Field): ReadonlyArray<unknown> =>
  ((schema.items ?? schema) as { readonly enum?: ReadonlyArray<unknown> }).enum ?? []

/** The API server of a default cluster with IPv4 refuses these values. */
const refused = [
  "ServiceSpec.ipFamilies=",
  "ServiceSpec.ipFamilies=IPv6",
  "Toleration.operator=Gt",
  "Toleration.operator=Lt"
]

/** Names such as "PodSpec.restartPolicy", "PodSpec.restartPolicy=Never" and "annotation KEY". */
function* requiredIn(struct: Struct, isActedOn: (row: Row | undefined) => boolean): Generator<string> {
  for (const [key, row] of Object.entries(struct.annotations)) if (isActedOn(row)) yield `annotation ${key}`
  for (const field of struct.fields) {
    const name = `${struct.type}.${field.name}`
    if (isActedOn(field.row)) yield* [name, ...enumOf(field).map((value) => `${name}=${value}`)]
    if (field.inner !== undefined) yield* requiredIn(field.inner, isActedOn)
  }
}

export class PlayedFields {
  readonly #names = new Set<string>()

  readonly listen = ({ event }: Line): void => {
    if (!isChange(event)) return
    const struct = structs.get(event.resource)
    if (struct !== undefined) this.#visit(struct, event.object as unknown as Fields)
  }

  /** The modelled fields, and the values of their enums, that the component acts on and that no object has had. */
  missingFor(component: string): ReadonlyArray<string> {
    const isActedOn = (row: Row | undefined): boolean =>
      row?.by.map(checkedWith).includes(specifiedName(component)) === true
    const required = new Set([...structs.values()].flatMap((struct) => [...requiredIn(struct, isActedOn)]))
    return [...required].filter((name) => !this.#names.has(name) && !refused.includes(name))
  }

  #visit(struct: Struct, parent: Fields): void {
    const annotations = (parent["metadata"] as Fields | undefined)?.["annotations"] ?? {}
    for (const key of Object.keys(annotations)) this.#names.add(`annotation ${key}`)
    for (const field of struct.fields) {
      const name = `${struct.type}.${field.name}`
      for (const value of [parent[field.name] ?? []].flat()) {
        this.#names.add(name)
        if (enumOf(field).includes(value)) this.#names.add(`${name}=${value}`)
        if (field.inner !== undefined) this.#visit(field.inner, value as Fields)
      }
    }
  }
}
