/** The scopes that test the scheduler's filters. The scheduler takes any node that they allow, whatever its score. */
import { podScheduled, rolloutFinishes } from "#model/composition/properties.ts"
import { patched } from "#model/composition/requests.ts"
import { deploymentWith, hostnameLabel, nodesIn, selector, spreadOver } from "#model/composition/samples.ts"
import type { RuleProperty, RuleScope } from "#model/composition/scope.ts"
import {
  avoids,
  onePodPerNode,
  staysSpread,
  staysTogether
} from "#model/composition/guard-scopes/guarantees/placement.ts"
import { scheduler } from "#model/composition/guard-scopes/neighbours/cluster.ts"
import { guardScope } from "#model/composition/guard-scopes/scope.ts"
import type { Node, Taint } from "#model/objects/node.ts"
import type { GivenPodSpec } from "#model/objects/pod.ts"
import { zoneLabel } from "#model/objects/taints.ts"

interface Placement {
  readonly name: string
  readonly says: string
  readonly nodes: ReadonlyArray<Node>
  /** Default: 2. */
  readonly replicas?: number
  readonly pod: Partial<GivenPodSpec>
  readonly guarantees: ReadonlyArray<RuleProperty>
}

const scopeOf = ({ guarantees, nodes, pod, replicas = 2, ...names }: Placement): RuleScope => {
  const workload = deploymentWith({ replicas }, pod)
  return guardScope({
    ...names,
    objects: [...nodes, workload],
    tests: [scheduler],
    lag: { scheduler: 1 },
    sequences: [],
    properties: [...guarantees, podScheduled, rolloutFinishes(workload)]
  })
}

const requiredIn = (topologyKey: string): object => ({
  requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey, labelSelector: selector }]
})

const taintedIn = (zone: string, taint: Taint): Node => patched(nodesIn(zone)[0]!, { spec: { taints: [taint] } })

const placements: ReadonlyArray<Placement> = [
  {
    name: "topology-spread",
    says: "three pods are spread over two zones of different sizes",
    nodes: nodesIn("aab"),
    replicas: 3,
    pod: spreadOver([zoneLabel]),
    guarantees: [staysSpread(zoneLabel, 1)]
  },
  {
    name: "pod-affinity",
    says: "two pods require the same zone and different nodes",
    nodes: nodesIn("aabb"),
    pod: { affinity: { podAffinity: requiredIn(zoneLabel), podAntiAffinity: requiredIn(hostnameLabel) } },
    guarantees: [staysTogether(zoneLabel), onePodPerNode]
  },
  {
    name: "taints",
    says: "two pods tolerate the taint of only one node",
    nodes: [
      taintedIn("a", { key: "team", value: "web", effect: "NoSchedule" }),
      taintedIn("b", { key: "team", value: "other", effect: "NoSchedule" }),
      taintedIn("c", { key: "team", value: "other", effect: "NoExecute" })
    ],
    pod: { tolerations: [{ key: "team", operator: "Equal", value: "web" }] },
    guarantees: [avoids("a node whose taint it does not tolerate", ({ spec }) => spec.taints![0]!.value !== "web")]
  },
  {
    name: "node-selector",
    says: "two pods select a zone in which one node is cordoned",
    nodes: nodesIn("aab").map((node, index) => patched(node, { spec: { unschedulable: index === 0 } })),
    pod: { nodeSelector: { [zoneLabel]: "a" } },
    guarantees: [
      avoids(
        "a node that is cordoned or in another zone",
        ({ metadata, spec }) => spec.unschedulable === true || metadata.labels?.[zoneLabel] !== "a"
      )
    ]
  },
  {
    name: "node-capacity",
    says: "two pods each request 3 CPUs, and each node has 4",
    nodes: nodesIn("aa"),
    pod: { containers: [{ name: "main", image: "web:1", resources: { requests: { cpu: "3" } } }] },
    guarantees: [onePodPerNode]
  },
  {
    name: "host-ports",
    says: "two pods use the same host port",
    nodes: nodesIn("aa"),
    pod: { containers: [{ name: "main", image: "web:1", ports: [{ containerPort: 80, hostPort: 80 }] }] },
    guarantees: [onePodPerNode]
  }
]

export const placementScopes: ReadonlyArray<RuleScope> = placements.map(scopeOf)
