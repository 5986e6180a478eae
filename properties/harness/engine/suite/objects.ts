/** The objects and steps that the cases of several components use. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import type { Program } from "#model/objects/programs.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import {
  container,
  create,
  createPod,
  type Fields,
  labelled,
  named,
  patch,
  podSpecWith,
  remove,
  strategic
} from "#properties/harness/engine/generators/sessions/steps.ts"
import { caseId } from "#properties/harness/engine/suite/case.ts"

export const controllerManager = "controller-manager/0"

/** The name of a cluster-scoped object of the case. */
export const own = (name: string): string => `${caseId}-${name}`

/** A second namespace of the case. */
export const elsewhere = own("other")

export const running = (program: Program, spec: Fields = {}, main: Fields = {}): Fields =>
  podSpecWith(spec, container(main, program))

/** A pod that stays for 15 s after its deletion. */
export const slowToStop = running({ kind: "stubborn" }, { terminationGracePeriodSeconds: 15 })
export const neverReady = podSpecWith({ readinessGates: [{ conditionType: "plimsoll.test/never" }] })
export const unschedulable = podSpecWith({ nodeSelector: { "plimsoll.test/nowhere": "true" } })

export const exiting = (exitCode: number, run_ms: number, spec: Fields = {}): Fields =>
  running({ kind: "job", run_ms, exitCode }, { restartPolicy: "Never", ...spec })

const gate = "plimsoll.test/open"
/** A pod that is ready only while `setReady` says so. */
export const gated = (spec: Fields = podSpecWith()): Fields => ({ ...spec, readinessGates: [{ conditionType: gate }] })

export const patchStatus = (resource: string, name: string, status: Fields): SessionStep =>
  patch(resource, name, { status }, { ...strategic, subresource: "status" })

export const setReady = (pod: string, isReady: boolean): SessionStep =>
  patchStatus("pods", pod, { conditions: [{ type: gate, status: isReady ? "True" : "False" }] })

export const podOf = (app: string, name: string, spec: Fields = podSpecWith(), metadata: Fields = {}): SessionStep =>
  createPod(name, spec, { labels: labelled(app), ...metadata })

export const relabel = (resource: string, name: string, labels: Fields | null): SessionStep =>
  patch(resource, name, { metadata: { labels } })

export const change = (resource: string, name: string, spec: Fields): SessionStep => patch(resource, name, { spec })

/** The object is gone at once, so a watch shows one event. */
export const removeNow = (resource: string, name: string): SessionStep =>
  remove(resource, name, { gracePeriodSeconds: 0 })

export interface NodeFields {
  readonly labels?: Fields
  readonly spec?: Fields
  readonly allocatable?: Fields
}

/** No pod comes to such a Node unless it tolerates this taint. */
export const reserved = { key: "plimsoll.test/reserved", effect: "NoSchedule" }

/** A Node without a kubelet. */
export const createNode = (name: string, { allocatable, labels, spec }: NodeFields = {}): SessionStep => {
  const amounts = { cpu: "4", memory: "4Gi", "ephemeral-storage": "10Gi", pods: "20", ...allocatable }
  const status = { capacity: amounts, allocatable: amounts }
  const allLabels = { "kubernetes.io/hostname": name, [zoneLabel]: "zone-c", ...labels }
  return create("nodes", named(name, { spec: { taints: [reserved], ...spec }, status }, { labels: allLabels }))
}

/** The longest name that a DNS label allows. */
export const longName = "n".repeat(63)

export const range = (length: number): ReadonlyArray<number> => Array.from({ length }, (_, index) => index)
