/** The Deployment controller in the exhaustive search. */
import { type Mover, moverOf } from "#model/composition/mover.ts"
import { hashOf, metadataOf, referenceTo, replicaSetName } from "#model/composition/new-objects.ts"
import { patched, type Request, time } from "#model/composition/requests.ts"
import { bounds } from "#model/controllers/deployment/bounds.ts"
import { specification } from "#model/controllers/deployment/decision.ts"
import { plannedSizes } from "#model/controllers/deployment/set-rules.ts"
import {
  hashLabel,
  newSetOf,
  prefix,
  revisionTextOf,
  rolloutAnnotations,
  sizeAnnotations
} from "#model/controllers/deployment/sets.ts"
import { scaleUpLimit } from "#model/controllers/deployment/sizes.ts"
import { countsOf, hasDeadline, nextConditions, progressOf } from "#model/controllers/deployment/status.ts"
import { type View, viewIn, type Write } from "#model/controllers/deployment/view.ts"
import type { Deployment } from "#model/objects/deployment.ts"
import type { ReplicaSet } from "#model/objects/replica-set.ts"
import { laterBy } from "#model/objects/time.ts"

const newSet = ({ deployment, sets }: View): ReplicaSet => {
  const { minReadySeconds = 0, selector, template } = deployment.spec
  const hash = hashOf(template)
  const labels = { ...template.metadata.labels, [hashLabel]: hash }
  const name = replicaSetName(deployment.metadata.name, hash)
  const annotations = { ...rolloutAnnotations(deployment, sets), ...sizeAnnotations(deployment) }
  return {
    apiVersion: "apps/v1",
    kind: "ReplicaSet",
    metadata: {
      ...metadataOf(name, deployment.metadata.namespace),
      // The rules order ReplicaSets by age.
      creationTimestamp: laterBy(time, Number(annotations[`${prefix}revision`])),
      labels,
      annotations,
      ownerReferences: [referenceTo(deployment)]
    },
    spec: {
      replicas: scaleUpLimit(deployment, sets, 0),
      minReadySeconds,
      selector: { ...selector, matchLabels: { ...selector.matchLabels, [hashLabel]: hash } },
      template: { ...template, metadata: { ...template.metadata, labels } }
    },
    status: { replicas: 0, availableReplicas: 0 }
  } as ReplicaSet
}

function* scalings(view: View): Generator<Write> {
  const { deployment, resized = [], sets } = view
  const planned = plannedSizes(view)
  for (const before of sets.filter(({ metadata }) => !resized.includes(metadata.uid))) {
    const metadata = { annotations: { ...before.metadata.annotations, ...sizeAnnotations(deployment) } }
    for (const replicas of new Set(planned.get(before.metadata.uid))) {
      yield { type: "set.scaled", before, set: patched(before, { metadata, spec: { replicas } }) }
    }
  }
}

function* statuses(view: View, current: ReplicaSet | undefined): Generator<Deployment> {
  const { deployment } = view
  const message = `"${(current ?? deployment).metadata.name}"`
  const conditions = nextConditions(view, time, false).map((condition) => ({ ...condition, message }))
  yield patched(deployment, { status: { ...countsOf(view), conditions } })
  if (current === undefined) return
  const annotations = { ...deployment.metadata.annotations, [`${prefix}revision`]: revisionTextOf(current) }
  const { conditions: before = [] } = deployment.status
  const times = { lastUpdateTime: time, lastTransitionTime: time }
  const found = { type: "Progressing", status: "True", reason: "FoundNewReplicaSet", ...times }
  const isFound = hasDeadline(deployment) && progressOf(deployment) === undefined
  yield patched(deployment, { metadata: { annotations }, status: isFound ? { conditions: [...before, found] } : {} })
}

function* candidates(view: View, earlier: ReadonlyArray<Write>, hasStatus: boolean): Generator<Write> {
  yield* scalings(view)
  if (earlier.length > 0) return
  const { deployment, sets } = view
  const current = newSetOf(deployment, sets)
  if (current === undefined) yield { type: "set.created", set: newSet(view) }
  else {
    const annotations = { ...current.metadata.annotations, ...rolloutAnnotations(deployment, sets, current) }
    const spec = { minReadySeconds: deployment.spec.minReadySeconds ?? 0 }
    yield { type: "set.annotated", before: current, set: patched(current, { metadata: { annotations }, spec }) }
  }
  if (!hasStatus) return
  for (const after of statuses(view, current)) yield { type: "status.written", before: deployment, after }
}

const requestOf = (write: Write): Request => {
  if (write.type === "set.created") return { verb: "create", target: write.set }
  if (write.type === "set.deleted") return { verb: "delete", target: write.set }
  return { verb: "update", target: write.before, object: write.type === "status.written" ? write.after : write.set }
}

/**
 * No other component reads a Deployment's status, so it is written only if a property does (`hasStatus`).
 * Deviates: The search keeps every old ReplicaSet, and the progress deadline never passes. No verdict rests on this,
 * because the exhaustive search claims only its own scope, and the simulator confirms its counterexamples.
 */
export const deploymentMover = (hasStatus: boolean): Mover =>
  moverOf<View, Write>({
    name: "the Deployment controller",
    process: "controller-manager",
    of: "deployments",
    specification,
    view: (objects, deployment: Deployment) => ({ ...viewIn(objects, deployment), resized: [] }),
    candidates: (view, earlier) => candidates(view, earlier, hasStatus),
    after: (view, write) =>
      write.type === "set.scaled" ? { ...view, resized: [...view.resized!, write.set.metadata.uid] } : undefined,
    requests: (_, write) => [requestOf(write)],
    judgements: (view, write) =>
      bounds
        .filter(({ applies }) => applies(write))
        .map(({ id, problem }) => ({ property: id, problem: problem(view, write) })),
    omits: ["cleanup", "timeout", "pause", ...(hasStatus ? [] : ["status", "revision"])]
  })
