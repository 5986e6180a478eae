/**
 * Decides from the requests of a `kubectl` step whether its command can change objects that the script has not created.
 * Each namespace in which a step may write is the script's own. So only the other requests matter, also those that
 * read: a real cluster may have objects where the simulated one had none.
 */
import type { Request } from "#impl/ports/api.ts"
import type { ScriptObject } from "#model/events/steps.ts"
import { isSet, lastFlag } from "#harness/scenario/kubectl/arguments.ts"
import { objectsOf } from "#harness/scenario/kubectl/files.ts"
import { referencesIn } from "#harness/scenario/kubectl/variables.ts"
import { nameIn } from "#harness/run/script/kubectl.ts"
import type { PlayedStep } from "#harness/counterexample/reproduction/kubectl/played.ts"
import { reachOf, reachOfPatch } from "#harness/counterexample/reproduction/reach.ts"
import type { Setting } from "#harness/counterexample/reproduction/setting.ts"

/** The whole object that the request sends, if it sends one. */
const objectIn = (request: Request): ReadonlyArray<ScriptObject> => {
  if ("subresource" in request && request.subresource !== undefined) return []
  const isApply = request.verb === "patch" && request.type === "apply"
  const body = isApply ? request.patch : Reflect.get(request, "object")
  if (body === undefined) return []
  return [{ ...body, metadata: { ...body.metadata, namespace: request.namespace } }]
}

/** The cluster-scoped objects that the step has created, or has tried to create under a free name. */
export const createdBy = ({ recording }: PlayedStep): ReadonlyArray<ScriptObject> =>
  recording.actions.flatMap((action) => {
    if (!("request" in action)) return []
    const request = action.request as Request
    const isNew = request.verb === "create" ? action.answer !== "409" : action.answer?.startsWith("201")
    return isNew && !request.namespace && nameIn(request) ? objectIn(request) : []
  })

/** True if the step's output may name an object that is not the script's. */
const mayPrintOthers = (step: PlayedStep, setting: Setting): boolean => {
  const isOwn = ({ namespace = "" }: Request): boolean => setting.namespaces.names.includes(namespace)
  return !step.requests.every(isOwn) || setting.played!.usedBy(step).some((used) => mayPrintOthers(used, setting))
}

/** True if a real cluster can give a variable or a generated name of the step an object that is not the script's. */
const mayNameOthers = (step: PlayedStep, setting: Setting): boolean =>
  referencesIn(step.invocation.namespace).length > 0 ||
  step.invocation.prefixes.some(({ isNamespaced }) => !isNamespaced) ||
  setting.played!.usedBy(step).some((used) => mayPrintOthers(used, setting))

/** The objects that the command can reach, and that are not the script's. */
const othersOf = (step: PlayedStep, setting: Setting): ReadonlyArray<string> => {
  const { invocation, requests } = step
  const { files, read } = invocation
  if (lastFlag(read, "--raw") !== undefined) return ["the object at its URL"]
  if (isSet(read, "-A", "--all-namespaces")) return ["objects in all namespaces"]
  if (mayNameOthers(step, setting)) return ["any object whose name it looks up"]
  const requested = requests.flatMap((request) => {
    const name = nameIn(request)
    if (request.namespace || (name !== undefined && setting.owns(request.resource, name))) return []
    return name === undefined ? `any ${request.resource}` : `${request.resource}/${name}`
  })
  // kubectl sends nothing for a kind that the simulated cluster lacks.
  const unknown = files.flatMap(objectsOf).filter((object) => !setting.serves(object))
  return [...new Set([...requested, ...unknown.map(({ kind, metadata }) => `${kind} ${metadata.name}`)])]
}

const reachOfRequest = (request: Request): ReadonlyArray<string> => {
  const ofObject = objectIn(request).flatMap((object) => reachOf(object) ?? [])
  if (request.verb !== "patch") return ofObject
  const ofPatch = reachOfPatch({ patch: request.patch, target: { kind: request.resource, name: request.name } })
  return ofPatch === undefined ? ofObject : [...ofObject, ofPatch]
}

/** Call it once the step's own objects have been noted. `title` names the step. */
export const reachOfStep = (step: PlayedStep, title: string, setting: Setting): ReadonlyArray<string> => {
  const { command, onlyReads } = step.invocation
  if (onlyReads) return []
  if (command === "drain") return [`${title} cordons a node until the script ends, and evicts all its pods, also yours`]
  if (command === "cordon") return [`${title} cordons a node until the script ends`]
  const others = othersOf(step, setting)
  return [
    ...(others.length === 0 ? [] : [`${title} can change ${others.join(", ")}, and the script does not undo that`]),
    ...step.requests.flatMap(reachOfRequest)
  ]
}
