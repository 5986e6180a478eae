/** Finds the object that `show --object` names. */
import type { Line } from "#model/events.ts"
import { builtInKind } from "#model/kinds/catalogue.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { type NamedObject, objectsIn } from "#traces/mentions.ts"

const listed_max = 8

const isOfKind = (name: string, { kind = "", resource }: NamedObject): boolean => {
  const names = [kind.toLowerCase(), resource.split(/[.@]/)[0], ...(builtInKind(resource)?.shortNames ?? [])]
  // kubectl prints "deployment.apps/web".
  return names.includes(name.toLowerCase().split(".")[0])
}

const keysText = (objects: ReadonlyArray<NamedObject>): string => {
  const keys = [...new Set(objects.map(({ key }) => key))]
  return keys.slice(-listed_max).join(", ") + (keys.length > listed_max ? ` and ${keys.length - listed_max} more` : "")
}

/** The uid of the last object of that name up to the event `seq`. Throws BadInput. */
export const uidNamed = (text: string, lines: ReadonlyArray<Line>, seq: number): string => {
  const invalid = (problem: string): BadInput => new BadInput({ message: `--object ${text}: ${problem}` })
  const [, kind, name] = /^([^/]+)\/((?:[^/]+\/)?[^/]+)$/.exec(text) ?? []
  if (kind === undefined) throw invalid("expected KIND/NAME or KIND/NAMESPACE/NAME")
  const ofKind = objectsIn(lines.slice(0, seq + 1)).filter((object) => isOfKind(kind, object))
  if (ofKind.length === 0) throw invalid(`up to this moment, the trace has no object of the kind ${kind}`)
  const named = ofKind.filter(({ key }) => key === name || key.endsWith(`/${name}`))
  if (named.length === 0) throw invalid(`up to this moment, the trace has only ${keysText(ofKind)}`)
  if (named.some(({ key }) => key !== named[0]!.key)) throw invalid(`give the namespace too: ${keysText(named)}`)
  return named.at(-1)!.uid
}
