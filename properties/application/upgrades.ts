/** The properties of an upgrade, which is an `apply` step that prunes. Each compares the states around that step. */
import type { Accepted } from "#model/events/steps.ts"
import type { Objects } from "#model/kinds.ts"
import { selects } from "#model/objects/label-selector.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isActive } from "#model/objects/pod/phase.ts"
import { isAccepted } from "#properties/application/accepted.ts"
import { type Findings, type Problem, violationOf } from "#properties/application/problems.ts"
import { ApplicationState, type Workload } from "#properties/application/state.ts"
import { always, type Property } from "#properties/framework/property.ts"
import { nameOf } from "#properties/framework/property/declaration.ts"

type Service = Objects["services"]
type Claim = Objects["persistentvolumeclaims"]

/** Reads the state when an upgrade begins. The function that it returns examines the state when the step ends. */
type Comparison = (state: ApplicationState, isFirstUpgrade: boolean) => () => Findings

const isBehind = ({ metadata, spec: { selector = {} } }: Service, pod: Pod): boolean =>
  Object.keys(selector).length > 0 &&
  pod.metadata.namespace === metadata.namespace &&
  selects({ matchLabels: selector }, pod.metadata.labels ?? {})

const droppedBackends: Comparison = (state) => {
  const pods = state.workloads.flatMap((workload) =>
    state
      .podsOf(workload)
      .filter(isActive)
      .map((pod) => ({ pod, workload, owner: nameOf(workload) }))
  )
  const services = state.all("services").filter((service) => pods.some(({ pod }) => isBehind(service, pod)))
  return () => {
    const remaining = new Set(state.workloads.map(nameOf))
    // A wave or a hook may have waited for the new pods.
    const serving = state.workloads
      .flatMap((workload) => state.podsOf(workload))
      .filter((pod) => state.readySince_ms(pod) !== undefined)
    return services.flatMap((before): Findings => {
      const service = state.get("services", before.metadata.namespace, before.metadata.name)
      if (service?.spec.selector === undefined || service.spec.type === "ExternalName") return []
      const selected = pods.filter(({ pod }) => isBehind(service, pod))
      if (selected.some(({ owner }) => remaining.has(owner))) return [undefined]
      const pruned_ms = Math.max(...selected.map(({ workload }) => state.changed_ms(workload)))
      const switched_ms = selected.length === 0 ? state.changed_ms(service) : pruned_ms
      if (serving.some((pod) => isBehind(service, pod) && state.readySince_ms(pod)! < switched_ms)) return [undefined]
      const cause =
        selected.length === 0
          ? "its new selector matches none of the running pods"
          : `${selected[0]!.owner} was pruned with all the pods behind it`
      const message = `${cause}, so it has no endpoint until new pods are ready`
      return [{ subject: nameOf(service), field: "spec.selector", message }]
    })
  }
}

const mounts = (workload: Workload, { metadata: { name, namespace } }: Claim): boolean => {
  if (workload.metadata.namespace !== namespace) return false
  const { volumes = [] } = workload.spec.template.spec!
  if (volumes.some(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName === name)) return true
  const templates = workload.kind === "StatefulSet" ? (workload.spec.volumeClaimTemplates ?? []) : []
  return templates.some(({ metadata }) => name.replace(/\d+$/, "") === `${metadata?.name}-${workload.metadata.name}-`)
}

/** The last segment of the first image's name, which a change of registry or version leaves alone. */
const programOf = ({ spec }: Workload): string | undefined =>
  spec.template.spec!.containers[0]?.image?.split("/").at(-1)!.split(/[:@]/)[0]

const lostClaims: Comparison = (state, isFirstUpgrade) => {
  const before = state.workloads
  // A rollback rightly drops the claims that the upgrade added.
  const claims = isFirstUpgrade ? state.all("persistentvolumeclaims").filter(({ spec }) => spec.volumeName) : []
  const namesBefore = new Set(before.map(nameOf))
  const examine = (claim: Claim): Problem | undefined => {
    const { name, namespace, ownerReferences = [], uid } = claim.metadata
    if (ownerReferences.some(({ kind }) => kind === "Pod")) return undefined
    const current = state.get("persistentvolumeclaims", namespace, name)?.metadata
    const user = before.find((workload) => mounts(workload, claim))
    if (ownerReferences.length === 0 && (current?.uid !== uid || current.deletionTimestamp !== undefined)) {
      const contents = user === undefined ? "" : `, which holds the data of ${nameOf(user)}`
      return { subject: nameOf(claim), message: `the upgrade deleted this bound claim${contents}` }
    }
    const after = state.workloads
    if (user === undefined || after.some((workload) => mounts(workload, claim))) return undefined
    const successor =
      after.find((workload) => nameOf(workload) === nameOf(user)) ??
      after.find((workload) => !namesBefore.has(nameOf(workload)) && programOf(workload) === programOf(user))
    const message = `it starts without the data in claim ${name}, which ${nameOf(user)} mounted before the upgrade`
    return successor && { subject: nameOf(successor), message }
  }
  return () => claims.map(examine)
}

const comparisons: ReadonlyArray<readonly [id: string, says: string, Comparison]> = [
  ["app.claims-kept", "an upgrade keeps every bound claim, and its workload still mounts it", lostClaims],
  ["app.backends-kept", "an upgrade never takes all running pods away from a Service at once", droppedBackends]
]
export const upgradePropertyIds: ReadonlyArray<string> = comparisons.map(([id]) => id)

export const upgradeProperties = (accepted: ReadonlyArray<Accepted>): ReadonlyArray<Property> =>
  comparisons.map(([id, says, compare]) =>
    always(
      id,
      says,
      [],
      () => {
        const state = new ApplicationState()
        let upgrade: { readonly step: string; readonly examine: () => Findings } | undefined
        return (line) => {
          const { entity, event } = line
          state.onEvent(line)
          if (event.type === "step.began" && event.step.type === "apply" && event.step.prune === true) {
            upgrade = { step: entity, examine: compare(state, upgrade === undefined) }
          }
          if (event.type !== "step.ended" || entity !== upgrade?.step) return undefined
          const findings = upgrade.examine()
          const problem = findings.find((found) => found !== undefined && !isAccepted(accepted, id, found.subject))
          return problem === undefined ? findings.length : violationOf(problem)
        }
      },
      ["object.", "step."]
    )
  )
