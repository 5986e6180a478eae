/**
 * node-ipam: assigns each Node a podCIDR that no other Node has. The chart is the committed lifecycle of a Node.
 *
 * States: absent, bare, ranged, terminating, removed (initial: absent). The live states say whether the Node has a
 *         podCIDR.
 * Time:   none.
 * Errors: a rejected request does not change the store.
 * Source: kubernetes.io, "Node IPAM"; core/v1 NodeSpec.podCIDRs; apis/core/validation ValidateNodeUpdate, v1.36:
 *         podCIDRs is set once and never changed.
 */
import { setup } from "xstate"
import { absent, live, objectActions, removed, terminating } from "#model/api-server/life.ts"
import { nothingRemembered, type ObjectEvent, type Remembered } from "#model/api-server/object-laws.ts"
import { stages } from "#model/api-server/stages.ts"
import type { Node } from "#model/objects/node.ts"

/** The Node's podCIDRs, one per IP family. */
export const rangesOf = ({ spec }: Node): ReadonlyArray<string> => spec.podCIDRs ?? []
/** The older field podCIDR equals the first of podCIDRs. */
const agrees = (node: Node): boolean => {
  const ranges = rangesOf(node)
  return ranges.length <= 2 && (node.spec.podCIDR ?? "") === (ranges[0] ?? "")
}
const { becomes, createdAs, ends, seenAs, terms } = stages<Node, "bare" | "ranged">({
  stageOf: (node) => rangesOf(node).length > 0 ? "ranged" : "bare",
  isSound: [["spec.podCIDR is not the first of at most two spec.podCIDRs", agrees]],
  mayBecome: [["spec.podCIDRs changed after it was set", (before, node) =>
    rangesOf(before).length === 0 || rangesOf(before).join() === rangesOf(node).join()]],
  inWords: {
    stage: `"ranged" if spec.podCIDRs is not empty, else "bare".`,
    always: "spec.podCIDRs has at most two elements, and spec.podCIDR equals the first, or is empty if there is none.",
    atUpdate: "spec.podCIDRs does not change once it is set."
  }
})

const node = setup({
  types: { context: {} as Remembered, events: {} as ObjectEvent },
  guards: {
    isCreated: createdAs("bare"),
    isCreatedRanged: createdAs("ranged"),
    isSeenBare: seenAs("bare"),
    isSeenRanged: seenAs("ranged"),
    staysBare: becomes("bare"),
    isRanged: becomes("ranged"),
    ...ends
  },
  actions: objectActions
}).createMachine({
  id: "node",
  meta: { terms },
  context: nothingRemembered,
  initial: "absent",
  states: {
    absent: absent({ isCreated: "bare", isCreatedRanged: "ranged" }, {
      isSeenBare: "bare", isSeenRanged: "ranged", isSeenTerminating: "terminating"
    }),
    bare: live("The Node has no podCIDR yet, so its pods cannot get IP addresses.", {
      staysBare: "bare", isRanged: "ranged"
    }),
    ranged: live("Pod IP addresses come from the Node's podCIDR, which never changes.", {
      isRanged: "ranged"
    }),
    terminating: { ...terminating, description: "The Node is kept until its finalizers are removed." },
    removed
  }
})

export const charts = { "node-ipam.node": node } as const
