/** A node's ResourceSlices follow the health of its devices, and its pods start only with their claims. */
import type { Line } from "#model/events.ts"
import { entriesOf, type ResourceSlice } from "#model/objects/devices.ts"
import { equal } from "#model/objects/equality.ts"
import { writersAndFaults } from "#properties/kubernetes/controller/decisions.ts"
import { reservationsOf } from "#properties/framework/claim-changes.ts"
import type { History } from "#properties/framework/history.ts"
import { sync_ms } from "#properties/framework/history/bounds.ts"
import { writerOf } from "#properties/framework/history/clients.ts"
import type { Moment } from "#properties/framework/history/versioned.ts"
import { always, leadsTo, type Property, sharing } from "#properties/framework/property.ts"
import { Timelines } from "#properties/kubernetes/kubelet/timelines.ts"

class DeviceHealth {
  readonly hears = ["device.failed", "device.repaired"] as const
  /** By "machine/NAME DRIVER": for each device that has ever failed, whether it is healthy now. */
  readonly byDriver: Timelines<ReadonlyMap<string, boolean>>

  constructor(moment: Moment) {
    this.byDriver = new Timelines(moment)
  }

  onEvent({ actor, event }: Line): void {
    if (event.type !== "device.failed" && event.type !== "device.repaired") return
    const key = `${actor} ${event.driver}`
    this.byDriver.set(key, new Map(this.byDriver.get(key)).set(event.name, event.type === "device.repaired"))
  }

  settle(): void {
    this.byDriver.settle()
  }
}

const mismatchOf = (
  { spec: { devices = [], driver, nodeName, pool } }: ResourceSlice,
  history: History
): string | undefined => {
  if (pool.name !== nodeName) return undefined
  for (const [name, isHealthy] of history.part(DeviceHealth).byDriver.get(`machine/${nodeName} ${driver}`) ?? []) {
    if (devices.some((device) => device.name === name) === isHealthy) continue
    return isHealthy ? `it lacks the repaired device ${name}` : `it lists the failed device ${name}`
  }
  return undefined
}

const sliceFollowsHealth: Property = leadsTo({
  id: "kubelet.slice-lists-healthy-devices",
  says: "a failed device eventually leaves its node's ResourceSlice, and a repaired one returns",
  each: "resourceslices",
  isOurs: true,
  uses: [DeviceHealth],
  while: (slice, { history }) => mismatchOf(slice, history) !== undefined,
  related: {
    "device.failed": (_, { now }) => now.resourceslices.all(),
    "device.repaired": (_, { now }) => now.resourceslices.all()
  },
  by: ({ spec }) => `kubelet/${spec.nodeName}`,
  unless: [
    {
      name: "driver-not-running",
      reason: "The slice of a machine that is lost stays as it is.",
      when: ({ spec }, { history }) => history.processes.get(`kubelet/${spec.nodeName}`)?.state === "over"
    }
  ],
  within_ms: sync_ms,
  detail: (slice, { history }) => mismatchOf(slice, history) ?? ""
})

const reservedBeforeStart = always({
  id: "kubelet.claims-reserved-first",
  says: "a pod gets a sandbox only after each of its ResourceClaims was reserved for it",
  each: "sandbox.created",
  needs: ["pods", "resourceclaims"],
  while: ({ podUid }, { now }) => now.pods.known(podUid)?.spec.resourceClaims !== undefined,
  check: ({ pod: key, podUid }, { now }) => {
    const pod = now.pods.known(podUid)!
    const entry = entriesOf(pod).find((one) => reservationsOf(now, pod, one).length === 0)
    return entry === undefined || `created a sandbox for ${key}, whose claim ${entry.name} was never reserved for it`
  }
})

/** mergePodStatus in pkg/kubelet/status/status_manager.go, v1.36. */
const claimStatusesAreKept = always({
  id: "kubelet.claim-statuses-kept",
  says: "a kubelet does not change the names of a pod's generated ResourceClaims",
  each: "pods.updated",
  needs: [writersAndFaults],
  while: (_, { line, previous }) =>
    previous?.status.resourceClaimStatuses !== undefined && writerOf(line) === "kubelet",
  check: ({ status }, { previous }) =>
    equal(status.resourceClaimStatuses, previous?.status.resourceClaimStatuses) ||
    "had its status.resourceClaimStatuses changed by its kubelet"
})

export const devices: ReadonlyArray<Property> = sharing({ leftOutWith: "devices" }, [
  reservedBeforeStart,
  claimStatusesAreKept,
  sliceFollowsHealth
])
