/** The parts from which the tests of the search generate workloads. Their pods have the label app=web. */
import { hostnameLabel, selector as labelSelector, spreadOver } from "#model/composition/samples.ts"
import { zoneLabel } from "#model/objects/taints.ts"

const required = (topologyKey: string): object => ({
  requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey, labelSelector }]
})
const preferred = { weight: 100, podAffinityTerm: { topologyKey: hostnameLabel, labelSelector } }
const softSpread = { maxSkew: 1, topologyKey: zoneLabel, whenUnsatisfiable: "ScheduleAnyway", labelSelector }

/** Fields of a pod's spec. */
export const placements: Readonly<Record<string, object>> = {
  anywhere: {},
  apart: { affinity: { podAntiAffinity: required(hostnameLabel) } },
  preferablyApart: { affinity: { podAntiAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [preferred] } } },
  together: { affinity: { podAffinity: required(zoneLabel) } },
  inZoneA: { nodeSelector: { [zoneLabel]: "a" } },
  overZones: spreadOver([zoneLabel]),
  preferablyOverZones: { topologySpreadConstraints: [softSpread] },
  spread: spreadOver([zoneLabel, hostnameLabel])
}

const rolling = (maxSurge: number, maxUnavailable: number): object => ({
  type: "RollingUpdate",
  rollingUpdate: { maxSurge, maxUnavailable }
})
const volumeClaimTemplates = [
  { metadata: { name: "data" }, spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } } }
]

export const controllers: Readonly<Record<string, { readonly kind: string; readonly spec: object }>> = {
  surging: { kind: "Deployment", spec: { strategy: rolling(1, 0) } },
  replacing: { kind: "Deployment", spec: { strategy: rolling(0, 1) } },
  fast: { kind: "Deployment", spec: { strategy: rolling(2, 1) } },
  recreating: { kind: "Deployment", spec: { strategy: { type: "Recreate" } } },
  ordered: { kind: "StatefulSet", spec: { volumeClaimTemplates } },
  parallel: {
    kind: "StatefulSet",
    spec: { podManagementPolicy: "Parallel", updateStrategy: { type: "RollingUpdate" } }
  },
  daemons: { kind: "DaemonSet", spec: { updateStrategy: rolling(0, 2) } },
  surgingDaemons: { kind: "DaemonSet", spec: { updateStrategy: rolling(1, 0) } }
}
