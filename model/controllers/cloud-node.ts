/**
 * cloud-node: the Node of a cloud instance registers with the uninitialized taint, which keeps pods off until the
 * controller has added the cloud's metadata.
 *
 * States: idle, uninitialized, initialized (initial: idle). A Node's lifecycle is node-ipam.node.
 * Time:   none.
 * Errors: the controller retries if the cloud does not respond or does not know the instance yet.
 * Source: kubernetes.io, "Cloud Controller Manager Administration"; cloud-provider controllers/node/node_controller.go,
 *         v0.36.
 */
import { decisionChart } from "#model/decision-chart.ts"
import { type Rule, unmetRequirement } from "#model/described.ts"
import { providerScheme, tries_max, uninitializedTaint } from "#model/limits/controllers/cloud-node.ts"
import { equal } from "#model/objects/equality.ts"
import type { Node } from "#model/objects/node.ts"
import type { Specification, Work } from "#model/specification.ts"

/** True if the Node has the uninitialized taint, with any effect. */
export const isUninitialised = ({ spec }: Node): boolean =>
  (spec.taints ?? []).some(({ key }) => key === uninitializedTaint)

/** The cloud's metadata for the instance with the Node's name. */
export interface Known {
  readonly id: string
  readonly zone: string
  readonly type: string
}

/** Each label under its current name and its name before 1.17. */
const labelsOf = ({ type, zone }: Known): Readonly<Record<string, string>> => ({
  "node.kubernetes.io/instance-type": type,
  "beta.kubernetes.io/instance-type": type,
  "topology.kubernetes.io/zone": zone,
  "failure-domain.beta.kubernetes.io/zone": zone
})

export interface View {
  readonly node: Node
  readonly instance?: Known | undefined
  readonly refusals: ReadonlyArray<number>
}
interface Initialization {
  readonly type: "node.initialized"
  readonly labels: Readonly<Record<string, string>>
  readonly spec: Node["spec"]
}
export type Write = { readonly type: "instance.requested" } | Initialization

const addsInstanceData: Rule<View, Initialization> = {
  hasInstance: { requires: "instance is present", holds: ({ instance }) => instance !== undefined },
  setsProviderId: {
    requires: `event.spec.providerID is that of node if it has one, and otherwise "${providerScheme}ZONE/ID" of
      instance`,
    holds: ({ instance, node }, { spec }) =>
      spec.providerID === (node.spec.providerID || `${providerScheme}${instance?.zone}/${instance?.id}`)
  },
  setsLabels: {
    requires: `event.labels are those of node, with the type of instance as node.kubernetes.io/instance-type and
      beta.kubernetes.io/instance-type, and its zone as topology.kubernetes.io/zone and
      failure-domain.beta.kubernetes.io/zone`,
    holds: ({ instance, node }, { labels }) =>
      equal(labels, { ...node.metadata.labels, ...(instance && labelsOf(instance)) })
  },
  keepsOtherSpec: {
    requires: "event.spec is otherwise that of node, without the uninitialized taint",
    holds: ({ node }, { spec }) => {
      const taints = (node.spec.taints ?? []).filter(({ key }) => key !== uninitializedTaint)
      return equal({ taints: [], ...spec, providerID: "" }, { ...node.spec, taints, providerID: "" })
    }
  },
  retriesOnlyConflicts: {
    requires: `refusals has fewer than ${tries_max} entries, and each is 409`,
    holds: ({ refusals }) => refusals.length < tries_max && refusals.every((code) => code === 409)
  }
}

export const initializationTo = ({ metadata, spec }: Node): Initialization => ({
  type: "node.initialized",
  labels: metadata.labels ?? {},
  spec
})

/** What the update that removes the taint requires in vain; undefined if it is valid. */
export const invalidInitialization = (before: Node, after: Node, known: Known | undefined): string | undefined =>
  unmetRequirement([addsInstanceData], { node: before, instance: known, refusals: [] }, initializationTo(after))

const due = ({ instance, node }: View): ReadonlyArray<Work<Write>> =>
  isUninitialised(node) && instance !== undefined
    ? [{ name: "initialization", write: "node.initialized", detail: `it still has the taint ${uninitializedTaint}` }]
    : []

const chart = decisionChart<View, Write>({
  view: {
    node: "The Node in the informer cache. The controller reads the cache again before each update.",
    instance: "The id, the zone and the type of the cloud's instance with the Node's name. Absent if there is none.",
    refusals: "The status codes of the earlier updates of this sync. The next update follows a conflict after 50 ms."
  },
  writes: {
    "instance.requested": "Asks the cloud for the instance with the Node's name.",
    "node.initialized": "Updates the Node to event.labels and event.spec, with the resourceVersion of node."
  },
  work: { initialization: "While the Node has the uninitialized taint and instance is present." },
  terms: { "the uninitialized taint": `A taint with the key ${uninitializedTaint}, and any effect.` },
  states: {
    uninitialized: {
      when: { requires: "node has the uninitialized taint", holds: ({ node }) => isUninitialised(node) },
      description: "The Node accepts no pods yet. The sync looks its instance up, and initializes it in one update.",
      allows: { "instance.requested": {}, "node.initialized": { addsInstanceData } }
    },
    initialized: { description: "The Node is initialized. The sync neither calls the cloud nor writes." }
  }
})

export const specification: Specification<View, Write> = { chart, due }
