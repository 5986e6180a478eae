/** The cases about the finished and the terminating pods of a ReplicaSet or a ReplicationController. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { firstWith } from "#model/kinds/releases.ts"
import { after, held, labelled, nthPod, patch, remove } from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import { type Kind, replicaSets } from "#properties/cases/components/replica-set/kind.ts"
import {
  livePods,
  terminalPhases,
  touch,
  webPod,
  webPods,
  withoutOwner
} from "#properties/cases/components/shared/workloads.ts"
import { change, counted, manual, patchStatus, relabel, slowToStop } from "#properties/cases/objects.ts"
import { type Counts, createdSince, sometime, throughout } from "#properties/cases/outcomes.ts"

const stopsFor40s = { ...slowToStop, terminationGracePeriodSeconds: 40 }
const unselect = (index: number): SessionStep => relabel("pods", nthPod(index), labelled("other"))

export const inactivePodsOf = ({ creationWith, resource }: Kind): ReadonlyArray<Situation> => [
  {
    name: "A failed pod is not adopted",
    checks: ["rs.adopt/inactive"],
    given: [webPod("failed", manual()), patchStatus("pods", "failed", { phase: "Failed" })],
    when: [creationWith({ replicas: 1 }, manual())],
    ends: [...withoutOwner("pods", 1), ...createdSince(livePods(1))]
  },
  {
    name: "Finished pods that no longer match are not released",
    checks: ["rs.adopt/inactive"],
    given: [
      creationWith({ replicas: 2 }, manual()),
      after(8_000, webPods),
      ...terminalPhases.map((phase, index) => patchStatus("pods", nthPod(index), { phase }))
    ],
    when: [unselect(0), unselect(1), after(4_000, touch(resource))],
    needsNoWork: true,
    ends: [...withoutOwner("pods", 0), ...counted("pods", 4)]
  },
  {
    name: "A terminating pod that no longer matches is not released",
    checks: ["rs.adopt/inactive"],
    given: [creationWith({ replicas: 1 }, stopsFor40s), after(8_000, webPods), remove("pods", nthPod(0))],
    when: [unselect(0), after(4_000, change(resource, "web", { replicas: 2 }))],
    timeline: throughout(withoutOwner("pods", 0)),
    ends: livePods(2)
  }
]

const reportsTerminating = (terminatingReplicas: number): Counts =>
  counted("replicasets", 1, { status: { terminatingReplicas } })

const since = firstWith("DeploymentReplicaSetTerminatingReplicas")

export const terminatingCounts: ReadonlyArray<Situation> = [
  {
    name: "Finished pods that a finalizer keeps do not count as terminating",
    checks: ["rs.status/terminating"],
    since,
    given: [
      replicaSets.creationWith({ replicas: 2 }, manual()),
      after(8_000, webPods),
      ...terminalPhases.flatMap((phase, index) => [
        patch("pods", nthPod(index), { metadata: held }),
        patchStatus("pods", nthPod(index), { phase })
      ])
    ],
    when: [remove("pods", nthPod(0)), remove("pods", nthPod(1))],
    needsNoWork: true,
    timeline: throughout(reportsTerminating(0)),
    ends: [...counted("pods", 2, { metadata: { deletionTimestamp: {} } }), ...reportsTerminating(0)]
  },
  {
    name: "A terminating pod that no longer matches no longer counts as terminating",
    checks: ["rs.status/terminating", "rs.status/write"],
    since,
    given: [replicaSets.creationWith({ replicas: 1 }, stopsFor40s), after(8_000, webPods), remove("pods", nthPod(0))],
    when: [unselect(0)],
    timeline: sometime(reportsTerminating(0), { until_ms: 15_000 }),
    ends: livePods(1)
  }
]
