/** Sends changes to an API server, and reduces its responses to what the differential test compares. */
import type { Status } from "#model/objects/status.ts"
import { applyChange, type Change } from "#harness/dev/fidelity/differential/changes.ts"
import { namespace, type Subject, subjects } from "#harness/dev/fidelity/differential/subjects.ts"
import type { Answered } from "#harness/dev/fidelity/stepped-server.ts"

export type Send = (method: string, path: string, body?: object) => Promise<Answered>

/** These gates are off by default in 1.34 and on in 1.36. Source: pkg/features/kube_features.go, v1.36. */
const gates = [
  "ContainerRestartRules",
  "EnvFiles",
  "HostnameOverride",
  "HPAConfigurableTolerance",
  "ImageVolume",
  "MutableCSINodeAllocatableCount",
  "RelaxedServiceNameValidation",
  "StrictIPCIDRValidation"
]
export const realServerFlags = ["allow-privileged=true", `feature-gates=${gates.map((gate) => `${gate}=true`).join()}`]

const create = async (send: Send, collection: string, object: object): Promise<void> => {
  const { answer, code } = await send("POST", collection, object)
  if (code !== 201) throw new Error(`POST ${collection}: ${JSON.stringify(answer)}`)
}

/** The responses, in the order of the changes. Each request is a dry run, so none affects another. */
export const responsesTo = async (changes: ReadonlyArray<Change>, send: Send): Promise<ReadonlyArray<Answered>> => {
  await create(send, "/api/v1/namespaces", { metadata: { name: namespace } })
  await create(send, `/api/v1/namespaces/${namespace}/serviceaccounts`, { metadata: { name: "default" } })
  const responses = new Map<Change, Answered>()
  for (const change of changes.filter(({ verb }) => verb === "create")) {
    const { collection, object } = change.subject
    responses.set(change, await send("POST", `${collection}?dryRun=All`, applyChange(object, change)))
  }
  for (const { collection, object } of subjects) await create(send, collection, object)
  const stored = new Map<Subject, object>()
  for (const change of changes.filter(({ verb }) => verb === "update")) {
    const { subject } = change
    const path = `${subject.collection}/${subject.name}`
    const update = (): Promise<Answered> => send("PUT", `${path}?dryRun=All`, applyChange(stored.get(subject)!, change))
    let response = stored.has(subject) ? await update() : undefined
    // The server itself updates the status of a new CustomResourceDefinition.
    if (response === undefined || response.code === 409) {
      stored.set(subject, (await send("GET", path)).answer as object)
      response = await update()
    }
    responses.set(change, response)
  }
  return changes.map((change) => responses.get(change)!)
}

/** The status code, and the set of fields that a rejection names. */
export const decisionOf = ({ answer, code }: Answered): string => {
  const causes = code < 400 ? [] : ((answer as Status).details?.causes ?? [])
  return [code, ...new Set(causes.map(({ field }) => field).toSorted())].join(" ")
}
