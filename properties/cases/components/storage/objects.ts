/** The objects that the cases of the controllers of volumes share. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { container, create, createPod, type Fields, named, podSpecWith } from "#harness/generate/sessions/steps.ts"
import { caseId } from "#properties/cases/case.ts"
import { claimSpec, controllerManager, counted, own, removeNow } from "#properties/cases/objects.ts"
import type { Counts } from "#properties/cases/outcomes.ts"

export const claims = "persistentvolumeclaims"
export const volumes = "persistentvolumes"
export const common = { process: controllerManager, cluster: { hasStorage: true } }

export const claim = (storageClassName = "immediate", spec: Fields = {}, name = "data"): SessionStep =>
  create(claims, named(name, { spec: { ...claimSpec, storageClassName, ...spec } }))
export const volume = (
  storage = "1Gi",
  name = own("volume"),
  rest: Fields = {},
  metadata: Fields = {}
): SessionStep => {
  const spec = {
    capacity: { storage },
    accessModes: claimSpec.accessModes,
    storageClassName: caseId,
    hostPath: { path: "/data" },
    ...rest
  }
  return create(volumes, named(name, { spec }, metadata))
}
export const containers = [container({ volumeMounts: [{ name: "data", mountPath: "/data" }] })]
export const mounting = (source: Fields, spec: Fields = podSpecWith()): SessionStep =>
  createPod("pod", { ...spec, containers, volumes: [{ name: "data", ...source }] })
export const ofClaim = { persistentVolumeClaim: { claimName: "data" } }
export const user = mounting(ofClaim)
export const withoutVolume = [removeNow("pods", "pod"), createPod("pod")]
export const inPhase = (resource: string, phase: string): Counts => counted(resource, 1, { status: { phase } })
export const bound = [volume(), claim(caseId)]
