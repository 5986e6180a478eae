/** The cases about the revisions and annotations of a Deployment's ReplicaSets. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  after,
  container,
  create,
  type Fields,
  held,
  labelled,
  patch,
  podSpecWith,
  remove,
  workload
} from "#harness/generate/sessions/steps.ts"
import { caseId, type Situation } from "#properties/cases/case.ts"
import {
  annotated,
  deployment,
  edit,
  orphanSet,
  recreate,
  resource,
  rolledOut,
  rolling,
  rollOut,
  setOf,
  withCondition,
  withStatus
} from "#properties/cases/components/deployment/steps.ts"
import {
  annotate,
  brokenImage,
  controlledByOther,
  creations,
  livePods,
  otherOwner,
  withImage
} from "#properties/cases/components/shared/workloads.ts"
import { counted, neverReady, range, renamed } from "#properties/cases/objects.ts"
import { createdSince, never } from "#properties/cases/outcomes.ts"
import { checking } from "#properties/cases/requirements.ts"

const lastApplied = "kubectl.kubernetes.io/last-applied-configuration"
const numbered = (name: string, revision: string): SessionStep =>
  orphanSet(name, `${name}:1`, 0, annotated({ revision }))
const requesting = (cpu: string): Fields => podSpecWith({}, container({ resources: { requests: { cpu } } }))
/** 1,999 characters. The annotation holds 2,000. */
const longHistory = range(400).map((index) => 1_000 + index)

export const history: ReadonlyArray<Situation> = [
  {
    name: "The new ReplicaSet gets the Deployment's annotations, except kubectl's",
    checks: ["deploy.annotate/copy", "deploy.annotate/skip"],
    given: [deployment()],
    when: [annotate(resource, "web", { note: "kept", empty: "", [lastApplied]: "{}" })],
    ends: setOf("web:1", 2, { note: "kept", empty: "", [lastApplied]: null })
  },
  {
    name: "A user's revision annotation on the Deployment is corrected",
    checks: ["deploy.annotate/deployment", "deploy.annotate/skip"],
    given: [deployment()],
    when: [annotate(resource, "web", annotated({ revision: "7" }))],
    ends: [resource, "replicasets"].flatMap((kind) =>
      counted(kind, 1, { metadata: { annotations: annotated({ revision: "1" }) } })
    )
  },
  {
    name: "Revisions are compared as numbers, and the lowest is deleted although it is the youngest",
    checks: ["deploy.history/order", "deploy.annotate/revision"],
    given: [numbered("ten", "10"), after(2_000, numbered("nine", "9"))],
    when: [deployment({ revisionHistoryLimit: 1 })],
    ends: [...setOf("web:1", 2, annotated({ revision: "11" })), ...setOf("ten:1", 0), ...counted("replicasets", 2)]
  },
  {
    name: "A revision that is no number is ignored",
    checks: ["deploy.annotate/revision"],
    given: [numbered("odd", "latest"), numbered("padded", "03")],
    when: [deployment()],
    ends: setOf("web:1", 2, annotated({ revision: "4" }))
  },
  {
    name: "A full revision history drops its oldest entry",
    checks: ["deploy.annotate/history-limit"],
    given: [
      orphanSet("same", "web:1", 0, annotated({ revision: "1400", "revision-history": longHistory.join() })),
      numbered("other", "1401")
    ],
    when: [deployment()],
    ends: setOf(
      "web:1",
      2,
      annotated({ revision: "1402", "revision-history": [...longHistory.slice(1), 1_400].join() })
    )
  },
  {
    name: "Of two ReplicaSets with the template, the older is the new one",
    checks: ["deploy.create/missing"],
    given: [orphanSet("older", "web:1", 1), after(2_000, orphanSet("newer", "web:1", 1))],
    when: [deployment()],
    ends: [
      ...counted("replicasets", 1, { metadata: { name: "older" }, spec: { replicas: 2 } }),
      ...creations("replicasets", 0),
      ...rolledOut(2, "web:1")
    ]
  },
  {
    name: "Of two old ReplicaSets with available pods, the older is scaled down first",
    checks: ["deploy.rolling/available"],
    given: [orphanSet("older", "web:2", 1), after(2_000, orphanSet("newer", "web:3", 1))],
    when: [deployment(rolling(0, 1), neverReady)],
    ends: [...setOf("web:2", 0), ...setOf("web:3", 1), ...setOf("web:1", 1)]
  },
  {
    name: "Old pods that are not ready are removed only as far as maxUnavailable allows",
    checks: ["deploy.rolling/allowance", "deploy.rolling/unavailable"],
    given: [orphanSet("older", brokenImage, 1), after(2_000, orphanSet("newer", "missing/web:3", 1))],
    when: [deployment(rolling(0, 1), neverReady)],
    ends: [...setOf(brokenImage, 0), ...setOf("missing/web:3", 1), ...setOf("web:1", 1)]
  },
  {
    name: "Another spelling of a quantity starts no rollout",
    checks: ["deploy.create/missing"],
    given: [deployment({}, requesting("500m"))],
    when: [edit({ replicas: 3, template: { spec: requesting("0.5") } })],
    ends: [...creations("replicasets", 0), ...rolledOut(3, "web:1")]
  },
  {
    name: "A new annotation of the template starts a rollout",
    checks: ["deploy.create/missing"],
    given: [deployment()],
    when: [edit({ template: { metadata: { annotations: { restarted: "now" } } } })],
    ends: [...createdSince(livePods(2)), ...rolledOut(2, "web:1")]
  },
  {
    name: "A paused Deployment deletes old ReplicaSets, except those with pods",
    checks: ["deploy.history/delete"],
    given: [numbered("empty", "1"), orphanSet("used", "web:0", 2, annotated({ revision: "2" }))],
    when: [deployment({ paused: true, revisionHistoryLimit: 0 })],
    ends: [...setOf("web:0", 2), ...counted("replicasets", 1)]
  },
  {
    name: "A terminating ReplicaSet does not count towards the history limit",
    checks: ["deploy.history/order"],
    given: [
      numbered("first", "1"),
      numbered("second", "2"),
      patch("replicasets", "second", { metadata: held }),
      deployment(),
      after(6_000, remove("replicasets", "second"))
    ],
    when: [edit({ revisionHistoryLimit: 1 })],
    ends: [...setOf("first:1", 0), ...withStatus({ observedGeneration: 2 })]
  },
  {
    name: "A Recreate rollout deletes the ReplicaSets beyond its history limit",
    checks: ["deploy.history/delete"],
    given: [deployment({ ...recreate, revisionHistoryLimit: 0 })],
    when: [rollOut()],
    ends: [...rolledOut(2, "web:2"), ...counted("replicasets", 1)]
  },
  {
    name: "A ReplicaSet of another controller is neither adopted nor scaled",
    checks: ["deploy.adopt/yours", "common.adopt/foreign"],
    given: [
      otherOwner,
      orphanSet("theirs", "web:0", 1),
      patch("replicasets", "theirs", { metadata: controlledByOther })
    ],
    when: [deployment()],
    ends: [...withImage(1, "web:0"), ...rolledOut(2, "web:1")]
  },
  {
    name: "Two Deployments with one selector keep their own ReplicaSets",
    checks: ["deploy.adopt/yours", "common.adopt/foreign"],
    given: [deployment(), renamed("twin", deployment())],
    when: [rollOut()],
    ends: [
      ...setOf("web:1", 2),
      ...setOf("web:2", 2),
      ...counted(resource, 2, { status: { replicas: 2, updatedReplicas: 2 } })
    ]
  },
  {
    name: "One of two Deployments with one selector adopts an orphan ReplicaSet, and scales it down",
    checks: ["deploy.adopt/adopt"],
    given: [deployment(), renamed("twin", deployment())],
    when: [orphanSet("old", "web:0", 1)],
    ends: [...setOf("web:0", 0), ...withImage(4, "web:1")]
  },
  {
    name: "A rollout in a namespace that is being deleted reports no failure",
    checks: ["deploy.create.failure/namespace"],
    given: [deployment()],
    when: [remove("namespaces", caseId), after(1_000, rollOut())],
    needsNoWork: true,
    lasts_ms: 20_000,
    timeline: never(withCondition({ reason: "ReplicaSetCreateError" })),
    ends: counted("replicasets", 0)
  },
  {
    name: "The new ReplicaSet keeps a revision that is no number",
    checks: ["deploy.annotate/revision"],
    given: [orphanSet("same", "web:1", 0, annotated({ revision: "latest" }))],
    when: [deployment()],
    ends: [...setOf("web:1", 2, annotated({ revision: "latest" })), ...creations("replicasets", 0)]
  },
  {
    name: "The new ReplicaSet's empty revision counts as 0",
    checks: ["deploy.annotate/revision"],
    given: [orphanSet("same", "web:1", 0, annotated({ revision: "" }))],
    when: [deployment()],
    ends: setOf("web:1", 2, annotated({ revision: "1" }))
  },
  ...checking(
    ["deploy.annotate/history-limit"],
    [2_000, 2_001].map((length) => {
      const revision = "2".padStart(length, "0")
      return {
        name: `A revision of ${length} characters ${length > 2_000 ? "stays out of" : "fills"} the revision history`,
        given: [
          orphanSet("same", "web:1", 0, annotated({ revision, "revision-history": "1" })),
          numbered("other", "3")
        ],
        when: [deployment()],
        ends: setOf("web:1", 2, annotated({ revision: "4", "revision-history": length > 2_000 ? "1" : revision }))
      }
    })
  ),
  {
    name: "Of two ReplicaSets with one revision, the older is deleted",
    checks: ["deploy.history/order"],
    given: [numbered("older", "1"), after(2_000, numbered("newer", "1"))],
    when: [deployment({ revisionHistoryLimit: 1 })],
    ends: [...setOf("newer:1", 0), ...setOf("web:1", 2), ...counted("replicasets", 2)]
  },
  {
    name: "The largest history limit keeps every ReplicaSet",
    checks: ["deploy.history/limit"],
    given: [deployment({ revisionHistoryLimit: 2 ** 31 - 1 })],
    when: [rollOut()],
    ends: [...rolledOut(2, "web:2"), ...setOf("web:1", 0)]
  },
  {
    name: "A ReplicaSet that is created with another controller is left alone",
    checks: ["deploy.adopt/yours", "common.adopt/foreign"],
    given: [otherOwner, deployment()],
    when: [
      create("replicasets", {
        ...workload("web", { replicas: 1 }),
        metadata: { name: "theirs", labels: labelled("web"), ...controlledByOther }
      })
    ],
    needsNoWork: true,
    ends: [...setOf("web:1", 1), ...withStatus({ replicas: 2 })]
  }
]
