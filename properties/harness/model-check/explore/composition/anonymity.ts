/**
 * A reduction: an object with a generateName is stored without a name, so states that differ only in such names are
 * one. A view names the object by its position, and of several equal objects only one is the subject of syncs.
 *
 * It is valid if no mover keeps such a name from one step to the next, in its memory or in another object. So it is off
 * for a mover with a memory, and the search starts again without it if a commit has such a name.
 */
import { patched, type Request, type Stored } from "#model/composition/requests.ts"
import type { RuleScope } from "#model/composition/scope.ts"

export const allowsAnonymity = ({ movers }: RuleScope): boolean =>
  movers.every(({ initialMemory }) => initialMemory === undefined)

export class NameIsKept extends Error {}

export const refuseKeptNames = (stored: Stored, viewedNames: ReadonlySet<string>): void => {
  const text = JSON.stringify(stored)
  for (const name of viewedNames) {
    if (text.includes(name)) throw new NameIsKept()
  }
}

export const isAnonymous = (object: Stored): boolean => "generateName" in object.metadata

const withSuffix = (object: Stored, suffix: string): Stored => {
  if (!("generateName" in object.metadata)) return object
  const name = `${object.metadata.generateName}${suffix}`
  return patched(object, { metadata: { name, uid: name } })
}

export const asViewed = (position: number, object: Stored): Stored => withSuffix(object, `${position}`)
export const asStored = (object: Stored): Stored => withSuffix(object, "")

/** An update is the only request that compares or stores the name that its sender has seen. */
export const withStoredNames = (request: Request): Request =>
  request.verb === "update"
    ? { verb: "update", target: asStored(request.target), object: asStored(request.object) }
    : request
