/**
 * The cases about a ConfigMap that a campaign also plays on the simulator. There they say only whether a write is
 * refused, so this adds the status code of each request, and its requirement.
 */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import type { ApiServerRequirement } from "#model/steps/api-server.ts"
import { writes } from "#properties/cases/api-server/writes.ts"
import type { HttpCall, ProtocolSituation } from "#properties/cases/protocol/case.ts"
import {
  answered,
  apply,
  kept,
  maps,
  merge,
  post,
  put,
  read,
  refused,
  remove,
  theMap
} from "#properties/cases/protocol/requests.ts"

interface MapRequest {
  readonly verb: string
  readonly object?: object
  readonly patch?: object
  readonly type?: "apply" | "json"
  readonly fieldManager?: string
  readonly force?: boolean
  readonly preconditions?: object
}

const callOf = ({ fieldManager, force, object, patch, preconditions, type, verb }: MapRequest): HttpCall => {
  if (verb === "create") return post(maps, object)
  if (verb === "update") return put(theMap, object)
  if (verb === "delete") return remove(theMap, { preconditions })
  if (type === "json") return { ...merge(theMap, patch), contentType: "application/json-patch+json" }
  const path = fieldManager === undefined ? theMap : `${theMap}?fieldManager=${fieldManager}`
  return type === "apply" ? apply(force === true ? `${path}&force=true` : path, patch) : merge(path, patch)
}

const keptCallOf = ({ as, request }: SessionStep): HttpCall =>
  as === undefined ? callOf(request) : kept(as, callOf(request))

/** `answers` has a requirement and a code for each request. `ofEnd` asks for the ConfigMap's last state. */
const withAnswers = (
  name: string,
  answers: ReadonlyArray<readonly [ApiServerRequirement, number]>,
  ofEnd: ApiServerRequirement
): ProtocolSituation => {
  const { ends, given } = writes.find((situation) => situation.name === name)!
  const exchanges = given.map((one, index) =>
    (one.isInvalid === true ? refused : answered)(keptCallOf(one), ...answers[index]!)
  )
  return { name, checks: [...exchanges, read(theMap, { [ofEnd]: ends![0]!.having })] }
}

export const sharedUpdates: ReadonlyArray<ProtocolSituation> = [
  withAnswers(
    "A write from an outdated version is refused",
    [
      ["api.create/store", 201],
      ["api.update/replace", 200],
      ["api.version/conflict", 409],
      ["api.version/conflict", 409],
      ["api.delete/preconditions", 409]
    ],
    "api.version/conflict"
  )
]

export const sharedPatches: ReadonlyArray<ProtocolSituation> = [
  withAnswers(
    "A JSON patch applies all of its operations or none",
    [
      ["api.create/store", 201],
      ["api.json/operations", 200],
      ["api.json/atomic", 422]
    ],
    "api.json/operations"
  )
]

export const sharedApplies: ReadonlyArray<ProtocolSituation> = [
  withAnswers(
    "An apply removes the fields that only its manager had",
    [
      ["api.apply/create", 201],
      ["api.apply/merge", 200],
      ["api.apply/merge", 200]
    ],
    "api.apply/prune"
  ),
  withAnswers(
    "An apply takes another manager's field only by force",
    [
      ["api.apply/create", 201],
      ["api.apply/conflict", 409],
      ["api.apply/force", 200],
      ["api.apply/force", 409]
    ],
    "api.apply/force"
  ),
  withAnswers(
    "The updates of one manager take their fields, and share one entry",
    [
      ["api.apply/create", 201],
      ["api.patch/apply", 200],
      ["api.patch/apply", 200],
      ["api.owners/update", 409]
    ],
    "api.owners/update"
  )
]
