/** Sessions in which a workload loses and regains its dependents, for each kind of workload alike. */
import * as fc from "fast-check"
import { selectorLabel } from "#harness/generate/operations/objects.ts"
import {
  container,
  create,
  type Fields,
  inStages,
  kept,
  labelled,
  list,
  patch,
  podSpecWith,
  remove,
  type Sessions,
  type Steps,
  workload
} from "#harness/generate/sessions/steps.ts"

const name = "owner"

interface Kind {
  readonly resource: string
  readonly object: Fields
  /** The resource of the objects that it controls. */
  readonly dependents: string
}

const ownershipOf = ({ dependents, object, resource }: Kind): Sessions[string] => {
  const first = "{{dependents.items.0.metadata.name}}"
  const listed = kept("dependents", list(dependents, { labelSelector: `${selectorLabel}=${name}` }))
  const withMetadata = (metadata: Fields) => patch(dependents, first, { metadata })
  const orphaning = remove(resource, name, { propagationPolicy: "Orphan" })
  /** Each is a loss and what follows it. */
  const changes = fc.constantFrom<readonly [Steps, Steps]>(
    [[listed, withMetadata({ labels: labelled("other") })], [withMetadata({ labels: labelled(name) })]],
    [[listed, withMetadata({ ownerReferences: null })], [remove(dependents, first)]],
    [[listed, remove(dependents, first), withMetadata({ ownerReferences: null })], []],
    [[orphaning], [create(resource, object)]],
    [
      [listed, orphaning],
      [remove(dependents, first), create(resource, object)]
    ]
  )
  return () => fc.tuple(changes, changes).chain((both) => inStages([create(resource, object)], ...both.flat()))
}

const ofPods = (resource: string, fields: Fields, spec?: Fields): Sessions[string] =>
  ownershipOf({ resource, object: workload(name, fields, spec), dependents: "pods" })

const jobPod = podSpecWith({ restartPolicy: "Never" }, container({}, { kind: "job", run_ms: 30_000, exitCode: 0 }))

export const ownershipSessions: Sessions = {
  "replicaSet.ownership": ofPods("replicasets", { replicas: 2 }),
  "open.controllerOwnership": ofPods("replicationcontrollers", { replicas: 2, selector: labelled(name) }),
  "statefulSet.ownership": ofPods("statefulsets", { replicas: 2 }),
  "daemonSet.ownership": ofPods("daemonsets", {}),
  "job.ownership": ofPods("jobs", { manualSelector: true, parallelism: 2, completions: 3 }, jobPod),
  "deployment.ownership": ownershipOf({
    resource: "deployments",
    object: workload(name, { replicas: 1 }),
    dependents: "replicasets"
  })
}
