/** Compares the steps and objects of a run with those of a path. Names, uids and the fields of the simulator differ. */
import type { ChartRequest, ChartStep } from "#model/composition/chart-step.ts"
import type { Sync } from "#model/composition/mover.ts"
import { isCustomKind, type Stored } from "#model/composition/requests.ts"
import { readyOf } from "#model/controllers/node-lifecycle/taints.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isRecord } from "#model/objects/record.ts"
import { isReady } from "#model/pod/phase.ts"

/** The number of values that both have at the same path. */
const sharedValues = (a: unknown, b: unknown): number => {
  if (typeof a !== "object" || a === null || typeof b !== "object" || b === null) return Number(a === b)
  return Object.keys(a).reduce((sum, key) => sum + sharedValues(Reflect.get(a, key), Reflect.get(b, key)), 0)
}

const writtenBy = (request: ChartRequest | undefined): unknown =>
  request?.type === "create" || request?.type === "list" ? request : { ...request, target: undefined }

/** Greater for a step of the run that is more like the step of the path. */
export const likenessOf = ({ request, sent }: ChartStep, { memory, origin }: Sync): number => {
  const isRead = request?.type === "get" || request?.type === "list"
  const ofMemory = isRead ? 0 : sharedValues(memory, sent!.memory)
  return ofMemory + sharedValues(writtenBy(origin?.request), writtenBy(request))
}

/** What the search and the simulator both write of an object. */
const essenceOf = (object: Stored): Readonly<Record<string, unknown>> => {
  const { deletionTimestamp, finalizers = [], ownerReferences = [] } = (object as Pod).metadata
  const owners = ownerReferences.map(({ blockOwnerDeletion = false, kind }) => ({ kind, blockOwnerDeletion }))
  const common = { terminating: deletionTimestamp !== undefined, finalizers: finalizers.toSorted(), owners }
  if (isCustomKind(object.kind)) return { ...common, spec: (object as Pod).spec, status: (object as Pod).status }
  switch (object.kind) {
    case "Pod":
      return {
        ...common,
        unschedulable: object.status.conditions?.some(({ reason }) => reason === "Unschedulable") === true,
        node: object.spec.nodeName,
        phase: object.status.phase,
        ready: isReady(object)
      }
    case "Node": {
      const taints = (object.spec.taints ?? []).filter(({ key }) => !key.endsWith("/unschedulable"))
      const effects = taints.map(({ effect, key }) => `${key}:${effect}`).toSorted()
      return { ready: readyOf(object), unschedulable: object.spec.unschedulable === true, taints: effects }
    }
    case "PodDisruptionBudget":
      return { disruptionsAllowed: object.status.disruptionsAllowed }
    default:
      return common
  }
}

const firstDifference = (found: unknown, expected: unknown, path: ReadonlyArray<string>): string | undefined => {
  if (equal(found, expected) || path.at(-1) === "observedGeneration") return undefined
  if (!isRecord(found) || !isRecord(expected)) {
    return `has ${path.join(".")} ${JSON.stringify(found)} instead of ${JSON.stringify(expected)}`
  }
  const keys = Object.keys({ ...expected, ...found })
  return keys.map((key) => firstDifference(found[key], expected[key], [...path, key])).find(Boolean)
}

/** Completes "the object …". An absent version stands for the object's absence. */
export const differenceBetween = (found: Stored | undefined, expected: Stored | undefined): string | undefined => {
  if (found !== undefined && expected !== undefined) return firstDifference(essenceOf(found), essenceOf(expected), [])
  if (found === expected) return undefined
  return found === undefined ? "is gone" : "still exists"
}

/** True if the run has made the write of the path, or has already removed the object. */
export const isAlike = (found: Stored | undefined, expected: Stored | undefined): boolean =>
  differenceBetween(found, expected) === undefined || (found === undefined && expected?.kind === "Pod")
