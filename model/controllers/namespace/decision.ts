/**
 * namespace: what one sync of a Namespace may write, and what it owes.
 *
 * States: idle, kept, deletingPods, deletingOthers, empty (initial: idle).
 * Time:   a sync follows 5 s after a change of the Namespace. While content remains, the next follows after half of the
 *         pods' longest grace period, or of 15 s for finalizers, plus 1 s. The controller does not watch the content.
 * Errors: a sync goes on with the next resource after a failure, and is then retried with a back-off of at most 60 s.
 * Source: pkg/controller/namespace/deletion/namespaced_resources_deleter.go Delete, deleteAllContent, v1.36.
 * Deviates: The specification does not prescribe the conditions of the Namespace, which only inform. No property sees
 * this, because these rules only check the simulator, and do not decide what it does.
 */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { type Allowed, decisionChart } from "#model/decision-chart.ts"
import type { Rule } from "#model/described.ts"
import { equal } from "#model/objects/equality.ts"
import { contentFinalizer, type Namespace } from "#model/objects/namespace.ts"
import type { Specification, Work } from "#model/specification.ts"

export interface Content {
  readonly resource: string
  readonly name: string
  readonly isTerminating: boolean
}
export interface View {
  readonly namespace: Namespace
  readonly content: ReadonlyArray<Content>
  readonly hasFailedRequest: boolean
}

interface Deletion {
  readonly type: "content.deleted"
  readonly resource: string
}
interface Finalization {
  readonly type: "namespace.finalized"
  readonly finalizers: ReadonlyArray<string>
}
export type Write = Deletion | Finalization | { readonly type: "status.written" }

const isKept = ({ namespace }: View): boolean =>
  !hasDeletionTimestamp(namespace) || (namespace.spec.finalizers ?? []).length === 0

const podsOf = ({ content }: View): ReadonlyArray<Content> => content.filter(({ resource }) => resource === "pods")

const podsFirst: Rule<View, Deletion> = {
  isPod: {
    requires: "event.resource is pods, or hasFailedRequest is true",
    holds: ({ hasFailedRequest }, { resource }) => resource === "pods" || hasFailedRequest
  }
}

const finalization: Rule<View, Finalization> = {
  keepsOtherFinalizers: {
    requires: "event.finalizers is spec.finalizers without kubernetes, in any order",
    holds: ({ namespace }, { finalizers }) =>
      equal(
        [...new Set(finalizers)].toSorted(),
        [...new Set(namespace.spec.finalizers)].filter((name) => name !== contentFinalizer).toSorted()
      )
  }
}

const due = (view: View): ReadonlyArray<Work<Write>> => {
  const { content, namespace } = view
  if (isKept(view) || !namespace.spec.finalizers!.includes(contentFinalizer)) return []
  if (content.length === 0) return [{ name: "finalization", write: "namespace.finalized", detail: "it is empty" }]
  const pods = podsOf(view)
  const next = (pods.length > 0 ? pods : content).find(({ isTerminating }) => !isTerminating)
  if (next === undefined) return []
  return [{ name: "deletion", write: "content.deleted", detail: `it has not deleted ${next.resource} ${next.name}` }]
}

const deleting: Allowed<View, Write> = { "content.deleted": {}, "status.written": {} }

const chart = decisionChart<View, Write>({
  view: {
    namespace: "The Namespace, as the sync has read it from the API server. A cached one may be an earlier namesake.",
    content: `The objects of every resource in it, as the sync lists them from the API server after it has deleted that
      resource. Each has its resource, its name, and whether it has a deletionTimestamp.`,
    hasFailedRequest: "True if the sync has failed to list or to delete the pods."
  },
  writes: {
    "content.deleted": "Deletes the collection of event.resource in the namespace, with the policy Background.",
    "status.written": "Updates the conditions of the Namespace.",
    "namespace.finalized": "Sets spec.finalizers to event.finalizers through the finalize subresource."
  },
  work: {
    deletion: `The state is not kept, spec.finalizers has kubernetes, and a pod is not terminating; or there is no pod,
      and other content is not terminating.`,
    finalization: "The state is empty, and spec.finalizers has kubernetes."
  },
  states: {
    kept: {
      when: { requires: "the Namespace has no deletionTimestamp, or no spec.finalizers", holds: isKept },
      description: "The namespace is in use or already finalized. The sync writes nothing."
    },
    deletingPods: {
      when: { requires: "content has a pod", holds: (view) => podsOf(view).length > 0 },
      description: "The sync deletes the pods, and keeps the other content, which may protect or serve them.",
      allows: { ...deleting, "content.deleted": { deletesPodsFirst: podsFirst } }
    },
    deletingOthers: {
      when: { requires: "content is not empty", holds: ({ content }) => content.length > 0 },
      description: "The pods are gone. The sync deletes the other content, in any order.",
      allows: deleting
    },
    empty: {
      description: "No content remains. The sync finalizes the namespace.",
      allows: { ...deleting, "namespace.finalized": { finalizesNamespace: finalization } }
    }
  }
})

export const specification: Specification<View, Write> = { chart, due }
