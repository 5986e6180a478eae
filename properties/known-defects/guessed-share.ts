/**
 * The share of an adopted ReplicaSet without size annotations is based on the Deployment's status.replicas, which may
 * be far lower. So it can grow when all should shrink.
 */
import type { Deployment } from "#model/objects/deployment.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { wasRecently } from "#properties/controller/recent.ts"
import { annotationOf, deploymentOf, wasPaused } from "#properties/controllers/deployment/sets.ts"
import { committed, type History } from "#properties/history.ts"
import type { Finding, KnownDefect } from "#properties/property/known-defect.ts"

const desiredOf = (set: ReplicaSet): number | undefined => annotationOf(set, "desired-replicas")

const isShareGuessed = (history: History, deployment: Deployment, set: ReplicaSet, previous: ReplicaSet): boolean => {
  const {
    at_ms,
    now: { replicasets }
  } = history
  const sets = replicasets.by("owner", deployment.metadata.uid)
  const hasNoSize = (one: ReplicaSet): boolean =>
    one.spec.replicas > 0 && annotationOf(one, "max-replicas") === undefined
  if (sets.length < 2) return false
  if (wasPaused(history, deployment, at_ms)) return [previous, ...sets].some(hasNoSize)
  return (
    hasNoSize(previous) &&
    sets.some(({ metadata: { uid } }) =>
      wasRecently(
        replicasets,
        uid,
        at_ms,
        (one) => one.spec.replicas > 0 && (desiredOf(one) ?? desiredOf(set)) !== desiredOf(set)
      )
    )
  )
}

const cause = ({ line }: Finding, history: History): boolean => {
  const write = line && committed(line, "replicasets")
  if (write?.type !== "object.updated" || write.previous.spec.replicas === 0) return false
  const deployment = deploymentOf(history, write.object)
  return deployment !== undefined && isShareGuessed(history, deployment, write.object, write.previous)
}

export const guessedShare: KnownDefect = {
  name: "guessed-share",
  says: "scaling a Deployment exceeds maxSurge, because an adopted ReplicaSet's share comes from a stale status",
  requires: "An active ReplicaSet has no size annotations",
  source: "pkg/controller/deployment/util/deployment_util.go getReplicaSetFraction",
  scenario: "examples/known-defects/guessed-share.scenario.yaml",
  shownBy: { binaries: "Yes" },
  isSimulated: true,
  breaks: ["deployment.max-surge-respected"],
  cause
}
