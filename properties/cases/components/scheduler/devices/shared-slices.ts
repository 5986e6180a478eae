/**
 * The cases about devices that several nodes can reach.
 * Source: GatherPools and createNodeSelector in dynamic-resource-allocation/structured, v1.36.
 */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { gpuDriver, withClaims } from "#harness/generate/sessions/device-objects.ts"
import { after, create, type Fields, named, patch } from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import {
  arrives,
  b,
  base,
  claim,
  pod,
  slice,
  slices,
  small,
  waits
} from "#properties/cases/components/scheduler/devices/layout.ts"
import {
  a,
  hostname,
  isBound,
  isOn,
  newPod,
  observed_ms,
  openNode,
  promptly,
  rack,
  rejected
} from "#properties/cases/components/scheduler/layout.ts"
import { claimWith, onlyNode, reservedOnlyFor } from "#properties/cases/components/shared/devices.ts"
import { counted, own } from "#properties/cases/objects.ts"
import { checking, withChecks } from "#properties/cases/requirements.ts"

const inRacks = (...values: ReadonlyArray<string>): Fields => ({ key: rack, operator: "In", values })
const reachedFrom = (...matchExpressions: ReadonlyArray<Fields>): Fields => ({
  nodeSelector: { nodeSelectorTerms: [{ matchExpressions }] }
})

const shared = (nodes: Fields, name = "fabric", pool: Fields = {}): SessionStep => {
  const spec = {
    driver: gpuDriver,
    ...nodes,
    pool: { name: own(name), generation: 1, resourceSliceCount: 1, ...pool },
    devices: [{ name, ...small }]
  }
  return create(slices, named(own(name), { spec }))
}

const inFirstRack = shared(reachedFrom(inRacks("r1")))
const inSecondRack = shared(reachedFrom(inRacks("r2")))
const others = [hostname, rack].map((key) => ({ key, operator: "Exists" }))
const otherRack = openNode(b, { labels: { [rack]: "r2" } })
const onNode = (name: string): Fields => ({ nodeSelector: { [hostname]: name } })
const podOn = (node: string, name: string, claimName = "gpu"): SessionStep =>
  newPod({ spec: { ...withClaims(claimName), ...onNode(node) } }, name)

export const sharedSlices: ReadonlyArray<Situation> = [
  ...checking(
    ["sched.filter.devices/offered"],
    [
      arrives(
        "A pod is bound to the only node that a slice selects",
        [otherRack, inSecondRack, claim()],
        [...isOn(b), ...claimWith({ allocation: reachedFrom(inRacks("r2")) })]
      ),
      waits("from a slice that selects no node", [inSecondRack, claim()])
    ]
  ),
  {
    ...withChecks(
      ["sched.devices/everywhere", "sched.filter.devices/offered"],
      arrives(
        "A claim with a device for all nodes is available on all nodes",
        [shared({ allNodes: true }), claim()],
        [...isBound(), ...claimWith({ allocation: { devices: {}, nodeSelector: null } })]
      )
    ),
    isAlone: true
  },
  withChecks(
    ["sched.filter.devices/allocated", "sched.devices/reserve"],
    arrives(
      "Pods on two nodes share a claim whose device both can reach",
      [openNode(b), inFirstRack, claim()],
      [...isOn(a), ...isOn(b, "second"), ...reservedOnlyFor("pod", "second")],
      [podOn(a, "pod"), podOn(b, "second")]
    )
  ),
  withChecks(
    ["sched.filter.devices/free"],
    arrives(
      "Pods on two nodes compete for a device that both can reach",
      [openNode(b), inFirstRack, claim(), claim({}, "second")],
      [...counted("pods", 1, { spec: { nodeName: {} } }), ...counted("pods", 1, rejected)],
      [podOn(a, "pod"), podOn(b, "second", "second")]
    )
  ),
  withChecks(
    ["sched.devices/node"],
    arrives(
      "A claim with a device of its node and a shared one is available on that node alone",
      [inFirstRack, slice([small]), claim({ count: 2 })],
      [...isBound(), ...claimWith({ allocation: { nodeSelector: onlyNode(a) } })]
    )
  ),
  ...checking(
    ["sched.devices/selectors"],
    [
      arrives(
        "A claim with devices of three slices is available where all can be reached",
        [
          inFirstRack,
          shared(reachedFrom(inRacks("r1")), "twin"),
          shared(reachedFrom(inRacks("r1", "r2")), "wide"),
          claim({ count: 3 })
        ],
        [...isBound(), ...claimWith({ allocation: reachedFrom(inRacks("r1"), inRacks("r1", "r2")) })]
      ),
      arrives(
        "A claim is available where the different labels and operators of two slices are met",
        [inFirstRack, shared(reachedFrom(...others), "twin"), claim({ count: 2 })],
        [...isBound(), ...claimWith({ allocation: reachedFrom(inRacks("r1"), ...others) })]
      )
    ]
  ),
  withChecks(
    ["sched.filter.devices/offered"],
    arrives(
      "A pod gets a device of a pool whose other slice is for other nodes",
      [
        shared(reachedFrom(inRacks("r1")), "fabric", { resourceSliceCount: 2 }),
        shared(reachedFrom(inRacks("r2")), "other", { name: own("fabric"), resourceSliceCount: 2 }),
        claim()
      ],
      [...isBound(), ...claimWith({ allocation: { devices: { results: { $only: [{ device: "fabric" }] } } } })]
    )
  ),
  // In 1.34 the scheduler reads only the slices that the node can reach.
  {
    ...withChecks(
      ["sched.filter.devices/generation"],
      waits("from a pool whose next generation is for other nodes", [
        shared(reachedFrom(inRacks("r1")), "fabric", { resourceSliceCount: 2 }),
        shared(reachedFrom(inRacks("r2")), "other", { name: own("fabric"), generation: 2 }),
        claim()
      ])
    ),
    since: "1.35"
  },
  {
    name: "A pod gets its device when its node gets the label that a slice selects",
    checks: ["sched.retry/node"],
    given: [...base, inSecondRack, claim(), after(observed_ms, pod())],
    when: [patch("nodes", a, { metadata: { labels: { [rack]: "r2" } } })],
    isAlone: true,
    ...promptly([...isBound(), ...reservedOnlyFor("pod")])
  }
]
