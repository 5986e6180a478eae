/**
 * Which properties are checked when an external process replaces a component. The trace has that process's requests and
 * commits, and everything about the rest of the cluster, but none of the process's internal events.
 */
import { isNodeAgent, partsOf, type Replaceable } from "#model/events/replaceable.ts"
import { byComponent, properties } from "#properties/kubernetes/all.ts"
import { externalEtcd, isObservable } from "#properties/kubernetes/etcd/external.ts"
import { internalProperties } from "#properties/kubernetes/internal.ts"
import { operatorProperties } from "#properties/operator.ts"
import type { Property } from "#properties/framework/property.ts"
import { recordedOnly } from "#properties/kubernetes/recorded-only.ts"
import { isSource, type Need, needsOf } from "#properties/framework/required-events.ts"
import { bestNodeIsChosen } from "#properties/kubernetes/scheduler/best-node.ts"
import { outcomeProperties } from "#properties/outcome.ts"

const internal: ReadonlySet<Need> =
  new Set<Need>(["clients", "elections", "informers", "queues", "scheduler", "controllers"])
const prefixOf = ({ id }: Property): string => id.slice(0, id.indexOf("."))

/** The sources of events that the property needs, and that an external process does not provide. */
export const unmetNeeds = (property: Property): ReadonlyArray<Need> =>
  needsOf(property).filter((need) => isSource(need) && internal.has(need))

/** A node agent's relay records what it has observed, and its code takes no time, as that of the simulated one. */
export const isCheckable = (property: Property): boolean => isNodeAgent(prefixOf(property))
  ? !internalProperties.has(property.id)
  : property.isOurs !== true && unmetNeeds(property).length === 0 && isObservable(property)

/** The properties that a run checks only for an external process. */
export const externalOnly: ReadonlyArray<Property> = [...recordedOnly, ...operatorProperties, bestNodeIsChosen,
  ...externalEtcd, ...outcomeProperties]

/** etcd runs without the rest of the cluster. */
const ofEtcd = [...byComponent["etcd"]!, ...byComponent["linearizability"]!, ...externalEtcd,
  ...operatorProperties.filter(({ alsoAbout }) => alsoAbout?.includes("etcd"))]

/** The properties that are about the component, whether or not they can be checked. */
export const propertiesOf = (component: Replaceable): ReadonlyArray<Property> => {
  if (component === "etcd") return ofEtcd.filter(({ kind }) => kind !== "sometimes")
  const parts = partsOf(component)
  // The cluster autoscaler is a program of its own in Kubernetes, so it stays simulated.
  const own = parts.flatMap((name) => byComponent[name] ?? []).filter((property) => prefixOf(property) !== "node-group")
  const prefixes = new Set(own.map(prefixOf))
  const reliesOnIt = ({ alsoAbout = [] }: Property): boolean => alsoAbout.some((name) => parts.includes(name))
  return [...properties, ...externalOnly].filter((property) =>
    property.kind !== "sometimes" && (prefixes.has(prefixOf(property)) || reliesOnIt(property)))
}
