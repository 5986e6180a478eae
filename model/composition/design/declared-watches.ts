/**
 * Checks the watches and requeues that a user's controller declares, and derives from them what wakes it. The fields
 * `of`, `owns` and `watches` mean what For, Owns and Watches mean in controller-runtime.
 */
import type { ChartStep } from "#model/composition/chart-step.ts"
import type { ObjectChange, Observed, WakeUps } from "#model/composition/mover.ts"
import { isCustomKind, type Stored } from "#model/composition/requests.ts"
import { controllerOf } from "#model/controller.ts"
import type { ChartMemory } from "#model/composition/design/chart-steps.ts"
import { booleanFrom, valueText } from "#model/composition/design/user-results.ts"
import { type ApiObject, isResource, keyOf } from "#model/kinds.ts"

type GivenResource = string | { readonly kind: string }
type UpdateFilter = (before: never, after: never) => boolean

interface GivenWatch {
  readonly of: GivenResource
  readonly concerns?: (object: never, subject: never) => boolean
  readonly wakesOnUpdate?: UpdateFilter
}

interface Declaration {
  readonly of: GivenResource
  readonly owns?: ReadonlyArray<GivenResource>
  readonly watches?: ReadonlyArray<GivenWatch>
  readonly wakesOnUpdate?: UpdateFilter
  readonly requeues?: (objects: Observed, subject: never) => boolean
}

interface Watch {
  readonly resource: string
  readonly concerns: (object: never, subject: never) => boolean
  readonly wakesOnUpdate?: UpdateFilter | undefined
}

/** The event of the step with which a controller begins to wait. The controller's statechart does not get it. */
export const waitEvent = "plimsoll.wait"

export const wakeUpFields = ["owns", "watches", "wakesOnUpdate", "requeues"] as const
const watchFields = ["of", "concerns", "wakesOnUpdate"]

const resourceNamed = (given: GivenResource, field: string): string => {
  const name = typeof given === "string" ? given : String(given?.kind)
  if (isResource(name) || isCustomKind(name)) return name
  throw new Error(`${field} is ${valueText(given)}; expected a resource such as "pods", or a custom one`)
}

const requireFunctions = (owner: object, fields: ReadonlyArray<string>, path: string): void => {
  for (const field of fields) {
    const value: unknown = Reflect.get(owner, field)
    if (value !== undefined && typeof value !== "function") throw new Error(`${path}${field} is no function`)
  }
}

const isSubject = (object: Stored, subject: Stored): boolean => keyOf(object) === keyOf(subject)

/** A work queue has names, so a dependent of an earlier namesake counts too. */
const isControlledBy = (object: ApiObject, subject: ApiObject): boolean => {
  const owner = controllerOf(object)
  if (owner?.kind !== subject.kind || owner.name !== subject.metadata.name) return false
  return subject.metadata.namespace === undefined || subject.metadata.namespace === object.metadata.namespace
}

const checkedWatch = (given: GivenWatch, index: number): Watch => {
  const path = `watches[${index}]`
  if (given?.of === undefined) throw new Error(`${path} needs the field of, as in { of: "pods" }`)
  const unknown = Object.keys(given).find((field) => !watchFields.includes(field))
  if (unknown !== undefined)
    throw new Error(`${path} has the field ${unknown}; expected only ${watchFields.join(", ")}`)
  requireFunctions(given, ["concerns", "wakesOnUpdate"], `${path}.`)
  const { concerns = () => true, wakesOnUpdate } = given
  return { resource: resourceNamed(given.of, `${path}.of`), concerns, wakesOnUpdate }
}

const watchesOf = ({ of, owns = [], wakesOnUpdate, watches = [] }: Declaration): ReadonlyArray<Watch> => {
  if (!Array.isArray(owns)) throw new Error("owns is no array")
  if (!Array.isArray(watches)) throw new Error("watches is no array")
  return [
    { resource: resourceNamed(of, "of"), concerns: isSubject, wakesOnUpdate },
    ...owns.map((owned, index) => ({ resource: resourceNamed(owned, `owns[${index}]`), concerns: isControlledBy })),
    ...watches.map(checkedWatch)
  ]
}

/** An update concerns the subjects of both versions, so an object that loses its owner wakes that owner once more. */
const isWokenBy = (watch: Watch, { after, before, resource }: ObjectChange, subject: Stored): boolean => {
  if (resource !== watch.resource) return false
  if (before !== undefined && after !== undefined && watch.wakesOnUpdate !== undefined) {
    if (!booleanFrom("the function wakesOnUpdate", watch.wakesOnUpdate(before as never, after as never))) return false
  }
  const concerns = (version: Stored): boolean =>
    booleanFrom("the function concerns", watch.concerns(version as never, subject as never))
  return [before, after].filter((version) => version !== undefined).some(concerns)
}

/** The step sends no request, so no response can change its outcome. It leaves the memory as it is. */
const waitStepFor = ({ metadata }: Stored, memory: object): ChartStep => {
  const outcome = { memory, says: `it has nothing to do for ${metadata.name}, and waits for a change that it watches` }
  return { event: waitEvent, request: undefined, sent: outcome, after: () => outcome }
}

/** Undefined if the controller declares nothing. Throws an Error for a wrong declaration. */
export const wakeUpsOf = (given: Declaration): WakeUps | undefined => {
  if (wakeUpFields.every((field) => given[field] === undefined)) return undefined
  requireFunctions(given, ["wakesOnUpdate", "requeues"], "")
  const watches = watchesOf(given)
  const { requeues = () => false } = given
  return {
    resources: [...new Set(watches.map(({ resource }) => resource))],
    wakes: (change, subject) => watches.some((watch) => isWokenBy(watch, change, subject)),
    waitStep: (objects, subject, memory) => {
      // Without a wait step, the controller may reconcile again although nothing has changed.
      // A pending delay is a requeue, because its end wakes the controller.
      if ((memory as ChartMemory).delays !== undefined) return undefined
      if (booleanFrom("the function requeues", requeues(objects, subject as never))) return undefined
      return waitStepFor(subject, memory)
    }
  }
}
