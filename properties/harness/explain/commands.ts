/**
 * Writes what users do, with the fields of the objects that they create. A line begins with "kubectl" only if kubectl
 * accepts it.
 */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import type { ScriptObject, Step } from "#model/events/steps.ts"
import { equal } from "#model/objects/equality.ts"
import { isRecord } from "#model/objects/record.ts"
import { flowText } from "#harness/explain/flow-text.ts"
import type { UserRequest } from "#harness/explain/user-requests.ts"
import { fieldOf } from "#harness/objects/demand.ts"
import { stepText } from "#harness/run/script/narration.ts"

/** For the objects of a script, whose files are unknown. */
export const applyText = "apply the manifests"

const objectLength_max = 1_000

const inNamespace = (namespace = ""): string => (namespace === "" || namespace === "default" ? "" : ` -n ${namespace}`)

/** A selector that only repeats the labels of the template says nothing. */
const withoutUsualSelector = (spec: Readonly<Record<string, unknown>>): object => {
  const { selector, ...others } = spec
  const matchLabels = fieldOf(spec, "template.metadata.labels")
  return matchLabels !== undefined && equal(selector, { matchLabels }) ? others : spec
}

/** "Deployment web: {replicas: 2, …}". The fields of `spec` stand at the top, and a Secret's values are left out. */
const objectText = ({
  apiVersion: _,
  kind,
  metadata: { name, namespace, ...metadata },
  ...fields
}: ScriptObject): string => {
  const { spec, ...others } = kind === "Secret" ? { spec: undefined } : fields
  const shown = {
    ...(Object.keys(metadata).length > 0 && { metadata }),
    ...others,
    ...(isRecord(spec) && withoutUsualSelector(spec))
  }
  const text = Object.keys(shown).length === 0 ? "" : `: ${flowText(shown)}`
  const end = text.length > objectLength_max ? "…" : ""
  return `${kind} ${name}${inNamespace(namespace)}${text.slice(0, objectLength_max)}${end}`
}

export const applyLines = (objects: ReadonlyArray<ScriptObject>): ReadonlyArray<string> =>
  objects.length === 1
    ? [`apply ${objectText(objects[0]!)}`]
    : ["apply", ...objects.map((object) => `  ${objectText(object)}`)]

/** `number` is the step's in its script. */
export const commandLines = (step: Step, number?: number): ReadonlyArray<string> =>
  step.type === "apply" && step.objects !== undefined ? applyLines(step.objects) : [stepText(step, applyText, number)]

export const requestLines = ({
  refusal,
  sent: { subresource, verb },
  step,
  target
}: UserRequest): ReadonlyArray<string> => {
  const object = `${target.kind.toLowerCase()}/${target.name}${inNamespace(target.namespace)}`
  const outcome = refusal === undefined ? "" : ` # refused with ${refusal}`
  if (subresource === "eviction") return [`evict ${object}, as kubectl drain does${outcome}`]
  const isPart = subresource !== undefined && subresource !== "scale"
  if (step === undefined)
    return [`request: ${verb} ${isPart ? `the ${subresource} of ` : ""}${object}${outcome || " # changed nothing"}`]
  if (!isPart) return commandLines(step)
  // kubectl writes no other subresource.
  const isCommand = step.type === "patch" && ["resize", "status"].includes(subresource)
  return commandLines(step).map((line) =>
    isCommand ? `${line} --subresource ${subresource}` : `${line} # through ${subresource}`
  )
}

/** The requests of a session that only read. They leave no event of their own. */
export const readLines = (steps: ReadonlyArray<SessionStep>): ReadonlyArray<string> =>
  steps.flatMap(({ request }) => {
    const { name, namespace } = request as { readonly name?: string; readonly namespace?: string }
    if (!["get", "list", "watch"].includes(request.verb)) return []
    const watches = request.verb === "watch" ? " --watch" : ""
    return `kubectl get ${request.resource}${name === undefined ? "" : `/${name}`}${inNamespace(namespace)}${watches}`
  })
