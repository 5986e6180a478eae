/** What users and faults do in a scope of the rules. */
import type { Observed } from "#model/composition/mover.ts"
import { patched, type Request } from "#model/composition/requests.ts"
import type { Change, Changes } from "#model/composition/scope.ts"
import { activePodsOf, requiredIn, shortfallOf, type Workload } from "#model/composition/workloads.ts"
import type { Target } from "#model/events/steps.ts"
import { powerLoss, powerOn } from "#model/hardware/steps.ts"
import { resourceOfKind } from "#model/kinds.ts"
import type { PodTemplate } from "#model/objects/pod.ts"

export const targetOf = ({ apiVersion, kind, metadata: { name, namespace } }: Workload): Target => ({
  resource: resourceOfKind(apiVersion, kind)!,
  kind,
  namespace,
  name
})

const nameOf = ({ kind, metadata }: Workload): string => `${kind.toLowerCase()}/${metadata.name}`

/** The changes wait until no mover has a step, and these workloads have all their pods. */
export const onceComplete =
  (workloads: ReadonlyArray<Workload>, changes: Changes): Changes =>
  (moment) =>
    moment.isQuiescent && workloads.every((workload) => shortfallOf(moment.objects, workload) === undefined)
      ? changes(moment)
      : []

/** The changes wait until no mover has a step. */
export const onceQuiescent =
  (changes: Changes): Changes =>
  (moment) =>
    moment.isQuiescent ? changes(moment) : []

export const anyOf =
  (...all: ReadonlyArray<Changes>): Changes =>
  (moment) =>
    all.flatMap((changes) => changes(moment))

const specChange = (objects: Observed, workload: Workload, spec: object): ReadonlyArray<Request> => [
  { verb: "patch", target: requiredIn(objects, workload), parts: { spec } }
]

export const restart =
  (workload: Workload): Changes =>
  ({ objects }) => {
    const { template } = requiredIn(objects, workload).spec
    const key = "kubectl.kubernetes.io/restartedAt"
    const annotations = { ...template.metadata.annotations, [key]: `after ${template.metadata.annotations?.[key]}` }
    const restarted: PodTemplate = { ...template, metadata: { ...template.metadata, annotations } }
    const requests = specChange(objects, workload, { template: restarted })
    return [{ says: `restart ${nameOf(workload)}`, requests, step: { type: "restart", target: targetOf(workload) } }]
  }

/** Sets the image of the first container. */
export const setImage =
  (workload: Workload, image: string): Changes =>
  ({ objects }) => {
    const { template } = requiredIn(objects, workload).spec
    const [first, ...others] = template.spec.containers
    const spec = { ...template.spec, containers: [{ ...first!, image }, ...others] }
    const step = { type: "setImage", target: targetOf(workload), container: first!.name, image } as const
    const requests = specChange(objects, workload, { template: { ...template, spec } })
    return [{ says: `set the image of ${nameOf(workload)} to ${image}`, requests, step }]
  }

export const scale =
  (workload: Workload, replicas: number): Changes =>
  ({ objects }) => [
    {
      says: `scale ${nameOf(workload)} to ${replicas}`,
      requests: specChange(objects, workload, { replicas }),
      step: { type: "scale", target: targetOf(workload), replicas }
    }
  ]

export const deletePod =
  (workload: Workload): Changes =>
  ({ objects }) =>
    activePodsOf(objects, workload).map((target) => ({ says: "delete a pod", requests: [{ verb: "delete", target }] }))

/** Any one machine loses power. It needs the option `losesMachines` of `moversFor`. */
export const loseMachine: Changes = ({ objects }) =>
  objects.nodes
    .all()
    .map(({ metadata }) => metadata.name)
    .filter((node) => objects.machines.named(node) === undefined)
    .map((node) => ({ says: `${node} loses power`, requests: powerLoss(node), step: { type: "loseNode", node } }))

export const restoreMachine: Changes = ({ objects }) =>
  objects.machines
    .all()
    .map((machine): Change => ({
      says: `${machine.metadata.name} gets power again`,
      requests: powerOn(machine),
      step: { type: "heal" }
    }))
    .filter(({ requests }) => requests.length > 0)

/** As a cloud controller manager does for an instance that is gone. */
export const deleteLostNode: Changes = ({ objects }) =>
  objects.nodes
    .all()
    .filter(({ metadata }) => objects.machines.named(metadata.name) !== undefined)
    .map((target) => ({ says: `delete the Node ${target.metadata.name}`, requests: [{ verb: "delete", target }] }))

/** Cordons a node. With the option `drainsNodes` of `moversFor`, its pods are then evicted. */
export const drain: Changes = ({ objects }) =>
  objects.nodes.all().map((target) => ({
    says: `drain ${target.metadata.name}`,
    requests: [{ verb: "update", target, object: patched(target, { spec: { unschedulable: true } }) }],
    step: { type: "drain", node: target.metadata.name }
  }))
