/** Everything that has pods in the installed cluster, or will have them during an upgrade. */
import { desiredCountOn, type Workload } from "#model/composition/workloads.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod, PodSpec } from "#model/objects/pod.ts"
import { isOver } from "#model/pod/phase.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"
import { type Installation, ofKind } from "#harness/model-check/workloads/installation.ts"
import { asSearched, podsOf, withAttachSlots, workloadsIn } from "#harness/model-check/workloads/searched-objects.ts"

/** One version of a workload, a CronJob, or a pod of something else. */
export interface Tenant {
  /** As "Deployment shop/web". The versions of a workload have one name. */
  readonly name: string
  /** Present if the search can run it. */
  readonly workload?: Workload
  readonly installation: Installation
  /** Its installed pods. */
  readonly pods: ReadonlyArray<Pod>
  /** A pod of it before the binding. It requests its attach slots. */
  readonly sample: Pod
  readonly slots: number
  /** How many pods it has when nothing changes. */
  readonly count: number
}

const claimsIn = ({ volumes = [] }: PodSpec): number =>
  volumes.filter((volume) => volume.persistentVolumeClaim ?? volume.ephemeral).length

const sampleOf = (metadata: object, spec: PodSpec, slots: number): Pod =>
  ({ kind: "Pod", metadata, spec: withAttachSlots(spec, slots), status: {} }) as Pod

const ofWorkload = (installation: Installation, installed: Workload): Tenant => {
  const workload = asSearched(installation, installed)
  const pods = podsOf(installation, installed)
  const { name, namespace } = workload.metadata
  const { metadata, spec } = workload.spec.template
  const templates = installed.kind === "StatefulSet" ? (installed.spec.volumeClaimTemplates ?? []) : []
  const slots = claimsIn(installed.spec.template.spec) + templates.length
  return {
    name: nameOf(installed),
    workload,
    installation,
    pods,
    sample: sampleOf(pods[0]?.metadata ?? { ...metadata, name, namespace }, spec, slots),
    slots,
    count: desiredCountOn(ofKind(installation, "Node"), workload)
  }
}

const ofPod = (installation: Installation, pod: Pod): Tenant => {
  const slots = claimsIn(pod.spec)
  const sample = sampleOf(pod.metadata, pod.spec, slots)
  return { name: nameOf(pod), installation, pods: [pod], sample, slots, count: 1 }
}

/** A CronJob may start its pods at any time. */
const ofCronJobs = (installation: Installation): ReadonlyArray<Tenant> =>
  ofKind(installation, "CronJob")
    .filter(({ spec }) => spec.suspend !== true)
    .map((cronJob) => {
      const { name, namespace } = cronJob.metadata
      const { parallelism = 1, template } = cronJob.spec.jobTemplate.spec!
      const spec = template.spec as PodSpec
      const slots = claimsIn(spec)
      const sample = sampleOf({ ...template.metadata, name: `of the CronJob ${name}`, namespace }, spec, slots)
      return { name: nameOf(cronJob), installation, pods: [], sample, slots, count: parallelism }
    })

const findTenants = (installation: Installation): ReadonlyArray<Tenant> => {
  const workloads = workloadsIn(installation).map((workload) => ofWorkload(installation, workload))
  const owned = new Set(workloads.flatMap(({ pods }) => pods))
  const others = ofKind(installation, "Pod").filter((pod) => !isOver(pod) && !owned.has(pod))
  return [...workloads, ...others.map((pod) => ofPod(installation, pod)), ...ofCronJobs(installation)]
}

const known = new WeakMap<Installation, ReadonlyArray<Tenant>>()

const tenantsOf = (installation: Installation): ReadonlyArray<Tenant> => {
  if (!known.has(installation)) known.set(installation, findTenants(installation))
  return known.get(installation)!
}

/** With `later`, those of an upgrade to it. A tenant that the upgrade leaves alone occurs once. */
export const tenantsIn = (installation: Installation, later?: Installation): ReadonlyArray<Tenant> => {
  const earlier = tenantsOf(installation)
  const specOf = ({ sample, workload }: Tenant): object => workload?.spec ?? sample.spec
  const isNew = (tenant: Tenant): boolean =>
    !earlier.some((other) => other.name === tenant.name && equal(specOf(other), specOf(tenant)))
  return later === undefined ? earlier : [...earlier, ...tenantsOf(later).filter(isNew)]
}
