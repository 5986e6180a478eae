/** Decides which of a user's properties the search of a workload can check, and notes what their results lack. */
import { hasAllMachines } from "#model/composition/properties.ts"
import { topologyKeys } from "#model/composition/requests.ts"
import type { Moment, RuleProperty } from "#model/composition/scope.ts"
import type { Selection } from "#model/events/expectation.ts"
import type { ApiObject } from "#model/kinds.ts"
import type { Property } from "#properties/framework/property.ts"
import { listOf } from "#properties/framework/property/declaration.ts"
import { declarationOf, resourceIn, searchedProperty, withoutPath } from "#harness/model-check/declared/properties.ts"
import { type Reader, type ReadOptions, UnplannedRead, WatchedReads } from "#harness/model-check/declared/reads.ts"
import {
  type UnfaithfulField,
  unfaithfulFieldIn,
  unfaithfulOf
} from "#harness/model-check/declared/unfaithful-fields.ts"
import { resourceOf } from "#harness/model-check/explore/composition/reads.ts"

/** A user's property, with what earlier searches have seen its callbacks read. */
export type OwnProperty = Property & {
  /** The resources that they look up through `now`, and "previous". */
  readonly contextReads?: ReadonlyArray<string>
}

export const withRead = (property: OwnProperty, { propertyId, what }: UnplannedRead): OwnProperty =>
  property.id === propertyId ? { ...property, contextReads: [...(property.contextReads ?? []), what] } : property

/** By resource: the kinds of which a property can select objects. */
const kinds: Readonly<Record<string, string>> = {
  pods: "Pod",
  replicasets: "ReplicaSet",
  deployments: "Deployment",
  statefulsets: "StatefulSet",
  daemonsets: "DaemonSet",
  poddisruptionbudgets: "PodDisruptionBudget"
}
const readable: ReadonlySet<string> = new Set([...Object.keys(kinds), "nodes"])

const resourcesOf = (property: Property): ReadonlyArray<string> => listOf(declarationOf(property)!.each).map(resourceIn)

const furtherResourcesOf = ({ needs = [], optional = [] }: Property): ReadonlyArray<string> => [...needs, ...optional]

const lookUpsOf = ({ contextReads = [] }: OwnProperty): ReadonlyArray<string> =>
  contextReads.filter((what) => what !== "previous")

export const whyUnsearchable = (property: Property): string | undefined => {
  if (declarationOf(property) === undefined) return "it reads the events of a run, which the search does not have"
  const lacking =
    resourcesOf(property).find((resource) => !Object.hasOwn(kinds, resource)) ??
    furtherResourcesOf(property).find((resource) => !readable.has(resource))
  return lacking && `it reads ${lacking}, which the search does not have`
}

/** The objects that the property reads. A property in TypeScript may read each object of its kinds. */
export const selectionsOf = (property: OwnProperty): ReadonlyArray<Selection> => {
  if (property.expectation !== undefined) return [property.expectation.select]
  const resources = new Set([...resourcesOf(property), ...furtherResourcesOf(property), ...lookUpsOf(property)])
  return [...resources].flatMap((resource) => (resource === "nodes" ? [] : [{ kind: kinds[resource]! }]))
}

/** True if one case may depend on the objects of several workloads. */
export const isOverSet = (property: OwnProperty): boolean =>
  property.expectation === undefined ? lookUpsOf(property).length > 0 : declarationOf(property)!.ofSet !== undefined

/** True if it can tell nodes apart. A DaemonSet's pod has its node in its affinity, and any pod its zone in a label. */
export const readsNodeNames = ({ expectation }: Property): boolean =>
  expectation === undefined ||
  /nodeName|affinity|labels/.test(expectation.source) ||
  topologyKeys.some((key) => JSON.stringify(expectation.select).includes(key))

export interface Setting {
  /** True if a searched workload sets minReadySeconds. */
  readonly hasMinReady: boolean
  /** True if the search has every pod of the application. */
  readonly hasAllPods: boolean
  /** Receives each reason why a search without a violation does not decide the property. */
  readonly onGap: (gap: string) => void
}

const fieldGap = ({ id }: Property, { field, lacks }: UnfaithfulField): string => {
  const cause = lacks === undefined ? "" : `: it lacks ${lacks}`
  return `${id} reads the field ${field}, which the search does not model in full${cause}`
}

/** A uid only identifies an object, and a Node is a copy of the simulator's. The search writes its conditions. */
const isExact = (resource: string, { field, part }: UnfaithfulField): boolean =>
  (part === "metadata" && field === "uid") ||
  (resource === "nodes" && (field === "conditions" || field === "allocatable"))

/** That copy has no annotations, and only the labels and the parts of the spec that can affect the workloads. */
const omittedFromNodes = /^Node (?:metadata\.labels\.|metadata\.annotations$|spec\.(?!taints|unschedulable))/

const fieldWatcher = (property: Property, { hasMinReady, onGap }: Setting): NonNullable<ReadOptions["onField"]> => {
  const byResource = new Map<string, ReadonlyArray<UnfaithfulField>>()
  const inexactOf = (resource: string): ReadonlyArray<UnfaithfulField> =>
    unfaithfulOf(resource, hasMinReady).filter((field) => !isExact(resource, field))
  return ({ name, path, root }, value) => {
    if (value === undefined && omittedFromNodes.test(name))
      onGap(`${property.id} reads ${name}, which the search lacks`)
    if (path.length !== 2) return
    const unfaithful = byResource
      .getOrInsertComputed(resourceOf(root as ApiObject), inexactOf)
      .find(({ field, part }) => part === path[0] && (path[1] === field || path[1] === "*"))
    if (unfaithful !== undefined) onGap(fieldGap(property, unfaithful))
  }
}

/** The first look-up of a resource ends the search. The next one has all objects of it, with their whole statuses. */
const readerFor = (property: OwnProperty, setting: Setting): Reader => {
  const { contextReads = [], id } = property
  const { hasAllPods, onGap } = setting
  // Without the other workloads, a list or a look-up could lack objects.
  const resources = new Set(["nodes", ...(hasAllPods ? lookUpsOf(property) : [])])
  const isNew = (what: string): boolean => (what === "previous" || readable.has(what)) && !contextReads.includes(what)
  const reads = new WatchedReads(resources, (read) => onGap(`${id} reads ${read}, which the search lacks`), {
    onField: fieldWatcher(property, setting),
    unplanned: (what) => (isNew(what) ? new UnplannedRead(id, what) : undefined)
  })
  return reads.tolerant((error) => onGap(`${id} cannot be evaluated in the search: ${error}`))
}

/** The property must be searchable. Its search throws UnplannedRead, and must then begin again with `withRead`. */
export const propertyInSearch = (property: OwnProperty, setting: Setting): RuleProperty => {
  const { contextReads = [], expectation } = property
  // An expression gets plain objects, so the reader does not see what it reads.
  const unfaithful =
    expectation && unfaithfulFieldIn(expectation.source, resourcesOf(property)[0]!, setting.hasMinReady)
  if (unfaithful !== undefined) setting.onGap(fieldGap(property, unfaithful))
  const searched = searchedProperty(property, readerFor(property, setting), contextReads.includes("previous"))
  if (property.kind === "sometimes") return withoutPath(searched)
  if (searched.kind !== "eventually") return searched
  // A run of the simulator ends only after its lost node has returned.
  return { ...searched, applies: (moment: Moment) => hasAllMachines(moment) && searched.applies!(moment) }
}
