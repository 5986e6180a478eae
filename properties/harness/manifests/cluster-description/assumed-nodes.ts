/** Warns of each object that has a node only because Plimsoll gave the nodes a device or a label. */
import type { Warning } from "#model/events/steps.ts"
import { platformLabels } from "#model/limits/kubelet.ts"
import { matchesTerm } from "#model/objects/node-selector.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import { podSpecPath } from "#properties/application/diagnosis/templates.ts"
import type { Topology } from "#harness/generate/run-input.ts"
import { type Demand, podSpecOf } from "#harness/objects/demand.ts"
import { subjectOf } from "#harness/run/script/awaiting.ts"
import type { ClusterDescription } from "#harness/manifests/cluster-description/schema.ts"

type Workers = Topology["workers"]
type Labels = Readonly<Record<string, string>>

/** True for extended resources and huge pages, which an ordinary node lacks. */
export const isDevice = (resource: string): boolean =>
  !["cpu", "memory", "pods", "ephemeral-storage"].includes(resource)

const labelsOf = ({ labels, name, zone }: Workers[number]): Labels => ({
  ...platformLabels,
  "kubernetes.io/hostname": name,
  ...labels,
  [zoneLabel]: zone
})

/** The labels that every node has, and those that the description gives this one. */
const statedLabelsOf = (worker: Workers[number], { nodes, zones }: ClusterDescription): Labels => {
  const groups = typeof nodes === "object" ? nodes : []
  const isZoneNamed = typeof zones === "object" || groups.some((group) => group.zones?.includes(worker.zone))
  const zone = isZoneNamed ? worker.zone : ""
  return labelsOf(groups.length > 0 ? { ...worker, zone } : { ...worker, name: "", labels: {}, zone })
}

const assumedLabels = ({ terms }: Demand, workers: Workers, description: ClusterDescription): ReadonlyArray<string> => {
  const matches = (labels: Labels): boolean => terms.some((term) => matchesTerm(term, labels, ""))
  const chosen = workers.find((worker) => matches(labelsOf(worker)))
  if (chosen === undefined || workers.some((worker) => matches(statedLabelsOf(worker, description)))) return []
  const selected = terms.flatMap(({ matchExpressions = [] }) => matchExpressions.map(({ key }) => key))
  const stated = statedLabelsOf(chosen, description)
  return Object.entries(labelsOf(chosen))
    .filter(([key, value]) => selected.includes(key) && stated[key] !== value)
    .map(([key, value]) => `the label ${key}=${value}`)
}

const assumedDevices = ({ requests }: Demand, { nodes }: ClusterDescription): ReadonlyArray<string> =>
  typeof nodes === "object" ? [] : Object.keys(requests).filter((name) => isDevice(name) && requests[name]! > 0)

export const assumedNodeWarnings = (
  demands: ReadonlyArray<Demand>,
  workers: Workers,
  description: ClusterDescription
): ReadonlyArray<Warning> =>
  demands.flatMap((demand) => {
    const { object } = demand
    const assumed = [...assumedDevices(demand, description), ...assumedLabels(demand, workers, description)]
    if (assumed.length === 0) return []
    return {
      id: "manifest.assumed-node",
      subject: subjectOf(object),
      ...(podSpecOf(object) !== undefined && { field: podSpecPath(object) }),
      message: `it needs nodes with ${assumed.join(" and ")}, which Plimsoll supplied; list your nodes in --cluster`
    }
  })
