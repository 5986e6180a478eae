/**
 * What the cloud node lifecycle controller does with one Node in a pass.
 *
 * States: idle, ready, unready (initial: idle).
 * Time:   a pass checks the Nodes one after the other, 5 s after the last one.
 * Errors: the next pass repeats a failed call or write.
 * Source: staging/src/k8s.io/cloud-provider/controllers/nodelifecycle/node_lifecycle_controller.go MonitorNodes, v0.36.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { readyOf } from "#model/controllers/node-lifecycle/taints.ts"
import { decisionChart } from "#model/decision-chart.ts"
import { shutdownTaint } from "#model/limits/controllers/cloud-node-lifecycle.ts"
import { equal } from "#model/objects/equality.ts"
import type { Node, Taint } from "#model/objects/node.ts"
import type { Specification, Work } from "#model/specification.ts"

export interface View {
  readonly node: Node
  readonly instance?: "missing" | "stopped" | "present" | undefined
}
export type Write =
  | { readonly type: "node.deleted" }
  | { readonly type: "taints.written"; readonly taints: ReadonlyArray<Taint> }

const isShutdown = ({ key }: Taint): boolean => key === shutdownTaint
const otherTaints = ({ spec }: Node): ReadonlyArray<Taint> => (spec.taints ?? []).filter((taint) => !isShutdown(taint))

const due = ({ instance, node }: View): ReadonlyArray<Work<Write>> => {
  const isTainted = node.spec.taints?.some(isShutdown) === true
  const write = "taints.written"
  if (readyOf(node) === "True") {
    return isTainted ? [{ name: "untainting", write, detail: "it is Ready but has the shutdown taint" }] : []
  }
  if (instance === "missing" && !hasDeletionTimestamp(node)) {
    return [
      { name: "deletion", write: "node.deleted", detail: "it is not ready and has no instance, but still exists" }
    ]
  }
  const detail = "its instance is shut down, but it lacks the shutdown taint"
  return instance === "stopped" && !isTainted ? [{ name: "tainting", write, detail }] : []
}

const chart = decisionChart<View, Write>({
  view: {
    node: "The Node in the informer cache when the pass began.",
    instance: `What the cloud answered in this pass about the Node's instance: "missing" if it does not exist or is
      terminated, "stopped" if it is shut down, and otherwise "present". Absent without an answer. The controller asks
      only about a Node that is not ready.`
  },
  writes: {
    "node.deleted": "Deletes the Node with that name, without a precondition.",
    "taints.written": "Patches the Node's spec.taints to event.taints."
  },
  work: {
    untainting: "While the Node has Ready=True and the shutdown taint.",
    tainting: `While the Node is not ready, instance is "stopped", and the Node lacks the shutdown taint.`,
    deletion: `While the Node is not ready and has no deletionTimestamp, and instance is "missing".`
  },
  terms: { "the shutdown taint": `The taint ${shutdownTaint} with the effect NoSchedule.` },
  states: {
    ready: {
      when: { requires: "node has Ready=True", holds: ({ node }) => readyOf(node) === "True" },
      description: "The Node's kubelet runs, so its instance exists and is not shut down.",
      allows: {
        "taints.written": {
          removesShutdownTaint: {
            removesOnlyIt: {
              requires: "event.taints are those of node without the shutdown taint",
              holds: ({ node }, { taints }) => equal(taints, otherTaints(node))
            }
          }
        }
      }
    },
    unready: {
      description: "The Node is not ready, or has no Ready condition. The cloud's answer decides.",
      allows: {
        "node.deleted": {
          deletesNodeWithoutInstance: {
            isMissing: { requires: `instance is "missing"`, holds: ({ instance }) => instance === "missing" }
          }
        },
        "taints.written": {
          addsShutdownTaint: {
            isStopped: { requires: `instance is "stopped"`, holds: ({ instance }) => instance === "stopped" },
            addsOnlyIt: {
              requires: "event.taints are the other taints of node, followed by the shutdown taint",
              holds: ({ node }, { taints }) =>
                equal(taints, [...otherTaints(node), { key: shutdownTaint, effect: "NoSchedule" }])
            }
          }
        }
      }
    }
  }
})

export const specification: Specification<View, Write> = { chart, due }
