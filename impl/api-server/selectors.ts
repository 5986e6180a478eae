/**
 * The field and label selectors of lists and watches. Spec: model/api-server.ts.
 *
 * A selector that requires a node or a name is indexed, so an event costs time only for the watchers that may match.
 */
import { keyFor } from "#impl/api-server/codec.ts"
import { badRequest } from "#impl/api-server/status.ts"
import { type ApiObject, type Resource, isKind } from "#model/kinds.ts"
import { builtInKind } from "#model/kinds/catalogue.ts"
import type { Job } from "#model/objects/job.ts"
import type { Node } from "#model/objects/node.ts"
import type { Pod } from "#model/objects/pod.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import type { Secret } from "#model/objects/secret.ts"
import type { Service } from "#model/objects/service.ts"
import { labelRequirement, labelTerms } from "#model/objects/selector-text.ts"
import type { Status } from "#model/objects/status.ts"

export interface Selection {
  readonly resource: Resource
  readonly namespace?: string
  readonly fieldSelector?: string
  readonly labelSelector?: string
}
export interface Selector {
  readonly matches: (object: ApiObject) => boolean
  /** The index entry that contains every object that can match; undefined if all must be scanned. */
  readonly index: string | undefined
  /** The key of the only object that can match, if there is one. */
  readonly key?: string
}

type Field = (object: ApiObject) => string
/** The selectableFields of a custom resource, by name. */
export type CustomFields = ReadonlyMap<string, Field>
const specOf = (object: ApiObject): Pod["spec"] => (object as Pod).spec
/** Source: ToSelectableFields of each kind, kubernetes registry/core/{pod,node}/strategy.go. */
const fields: Readonly<Record<string, Field>> = {
  "metadata.name": (object) => object.metadata.name,
  "metadata.namespace": (object) => object.metadata.namespace ?? "",
  "spec.nodeName": (object) => specOf(object).nodeName ?? "",
  "spec.restartPolicy": (object) => specOf(object).restartPolicy ?? "",
  "spec.schedulerName": (object) => specOf(object).schedulerName ?? "",
  "spec.serviceAccountName": (object) => specOf(object).serviceAccountName ?? "",
  "spec.hostNetwork": (object) => String(specOf(object).hostNetwork ?? false),
  "status.podIP": (object) => (object as Pod).status.podIP ?? "",
  "status.nominatedNodeName": (object) => (object as Pod).status.nominatedNodeName ?? "",
  "status.replicas": (object) => String((object as ReplicaSet).status.replicas ?? 0),
  "type": (object) => (object as Secret).type ?? "",
  "spec.signerName": (object) => (specOf(object) as { readonly signerName?: string }).signerName ?? "",
  "spec.driver": (object) => (specOf(object) as { readonly driver?: string }).driver ?? "",
  "spec.clusterIP": (object) => (object as Service).spec.clusterIP ?? "",
  "spec.type": (object) => (object as Service).spec.type,
  "spec.unschedulable": (object) => String((object as Node).spec.unschedulable ?? false),
  "status.phase": (object) => (object as Pod).status.phase,
  "status.successful": (object) => String((object as Job).status.succeeded ?? 0)
}
/** Source: ToSelectableFields in registry/core/event/strategy.go. */
const eventField = (name: string): Field => (object) => {
  const { involvedObject, source, ...rest } = object as unknown as Record<string, Record<string, string> | undefined>
  const [first = "", second] = name.split(".")
  return String((name === "source" ? source?.["component"] || rest["reportingComponent"]
    : second === undefined ? rest[first] : involvedObject?.[second]) ?? "")
}
const fieldOf = (resource: string, name: string): Field | undefined =>
  resource === "events" && !name.startsWith("metadata.") ? eventField(name) : fields[name]
const isSelectable = (resource: Resource, field: string): boolean => field === "metadata.name" ||
  (field === "metadata.namespace" && builtInKind(resource)?.namespaced !== false)
  || builtInKind(resource)?.selectableFields.includes(field) === true

/** An object's index entries are its name and, for a pod, its node. */
export const nameIndex = (object: ApiObject): string => `name/${object.metadata.name}`
export const nodeIndex = (object: ApiObject): string | undefined => {
  if (!isKind(object, "Pod")) return undefined
  return `node/${object.spec.nodeName ?? ""}`
}

interface Term {
  readonly key: string
  readonly value: string
  readonly negated: boolean
}
const terms = (text: string): ReadonlyArray<Term> => text.split(",").filter((part) => part !== "").map((part) => {
  const [, key = "", operator = "", value = ""] = /^([^=!]*)(!=|==|=)(.*)$/.exec(part) ?? []
  return { key: key.trim(), value: value.trim(), negated: operator === "!=" }
})

const requirement = (term: Term, read: (object: ApiObject) => string | undefined) =>
  (object: ApiObject): boolean => (read(object) === term.value) !== term.negated

const noLabels = {}

/** Parses a selection. Returns an error if it is invalid or names a field that the kind does not support. */
export const parseSelector = (selection: Selection, custom?: CustomFields): Selector | { readonly error: Status } => {
  const { resource, namespace } = selection
  const requirements: Array<(object: ApiObject) => boolean> = []
  let index: string | undefined
  let keyField: { readonly key?: string } = {}
  if (namespace !== undefined && namespace !== "") {
    requirements.push((object) => object.metadata.namespace === namespace)
  }
  for (const term of terms(selection.fieldSelector ?? "")) {
    const field = isSelectable(resource, term.key) ? fieldOf(resource, term.key) : custom?.get(term.key)
    if (field === undefined) return { error: badRequest(`"${term.key}" is not a known field selector for ${resource}`) }
    requirements.push(requirement(term, field))
    if (term.negated) continue
    if (term.key === "spec.nodeName" && resource === "pods") index = `node/${term.value}`
    else if (term.key === "metadata.name") {
      index ??= `name/${term.value}`
      const isSingleObject = builtInKind(resource)?.namespaced === false || (namespace ?? "") !== ""
      if (isSingleObject) keyField = { key: keyFor(resource, namespace, term.value) }
    }
  }
  for (const term of labelTerms(selection.labelSelector ?? "")) {
    const holds = labelRequirement(term)
    if (holds === undefined) return { error: badRequest(`unable to parse requirement: ${term}`) }
    requirements.push((object) => holds(object.metadata.labels ?? noLabels))
  }
  const [first, second] = requirements
  if (first === undefined) return { index, matches: () => true }
  if (second === undefined) return { ...keyField, index, matches: first }
  return { ...keyField, index, matches: (object) => requirements.every((holds) => holds(object)) }
}
