/** Each behaviour of Kubernetes' kubelet that the simulated one lacks or rarely shows, and its nearest wrong one. */
import { describe, expect, it } from "vitest"
import { specification as evictions } from "#model/kubelet/evictions/decision.ts"
import { specification as probes } from "#model/kubelet/probes/decision.ts"
import { specification as stops } from "#model/kubelet/stops/decision.ts"
import { specification as volumes } from "#model/kubelet/volumes/decision.ts"
import { type Specification, unmetBy } from "#model/specification.ts"

const unmet = ({ chart }: Specification<any, any>, view: object, write: object): ReadonlyArray<string> =>
  unmetBy(chart!, view, write).map(({ condition }) => condition)
const work = ({ due }: Specification<any, any>, view: object): ReadonlyArray<string> =>
  Array.from(due(view), ({ name }) => name)

describe("a volume", () => {
  const volume = { name: "data", isBound: true, isAbandoned: false, isReportedInUse: false, isAttached: false }
  const viewWith = (fields: object): object => ({ needsVolumes: true, volumes: [{ ...volume, ...fields }] })
  const mount = { type: "volume.mounted", volume: "data" }

  it("needs no entry in the Node's status only if it is not attachable", () => {
    expect(unmet(volumes, viewWith({ isAttachable: false }), mount)).toEqual([])
    expect(work(volumes, viewWith({ isAttachable: false }))).toEqual(["mount"])
    expect(unmet(volumes, viewWith({ isAttached: true }), mount)).toEqual(["isReportedInUse"])
    expect(unmet(volumes, viewWith({ isReportedInUse: true }), mount)).toEqual(["isAttached"])
  })

  it("stays mounted while its pod runs", () => {
    const unmount = { ...mount, type: "volume.unmounted" }
    expect(unmet(volumes, { ...viewWith({}), isRunning: true }, unmount)).toEqual(["hasNoRunningContainer"])
    expect(unmet(volumes, { ...viewWith({}), isRunning: false }, unmount)).toEqual([])
  })
})

it("a pod is evicted for its ephemeral-storage limit only if it exceeds that", () => {
  const within = { pod: { isCritical: false }, others: [] }
  const over = { ...within, exceedsStorageLimit: true }
  expect(unmet(evictions, over, { type: "pod.evicted" })).toEqual([])
  expect(work(evictions, over)).toEqual(["limit"])
  expect(unmet(evictions, within, { type: "pod.evicted" })).toEqual(["exceedsLimit"])
  expect(unmet(evictions, over, { type: "pod.evicted", volume: "cache" })).toEqual(["exceedsLimit"])
})

describe("a probe", () => {
  const viewWith = (kind: string, probed: object, age_ms = 0): object => ({
    instances: [{ name: "main", started_ms: 0, age_ms, probes: { [kind]: { probe: {}, wasLate: false, ...probed } } }]
  })

  it("counts the failures of the previous instance until it succeeds", () => {
    const afterOneFailure = (from_ms: number, carried: number): ReadonlyArray<string> => {
      const view = viewWith("liveness", { failures: [{ from_ms }], carried }, from_ms + 1_000)
      return unmet(probes, view, { type: "container.condemned", name: "main" })
    }
    expect(afterOneFailure(0, 2)).toEqual([])
    expect(afterOneFailure(0, 1)).toEqual(["hasFailedProbe"])
    expect(afterOneFailure(30_000, 2)).toEqual(["hasFailedProbe"])
  })

  it("demands a stop if the container cannot start in time", () => {
    const ifReadyAt = (to_ms?: number): ReadonlyArray<string> =>
      work(probes, viewWith("startup", { failures: [{ from_ms: 0, to_ms }] }))
    expect(ifReadyAt(undefined)).toEqual(["kill"])
    expect(ifReadyAt(90_000)).toEqual(["kill"])
    expect(ifReadyAt(25_000)).toEqual([])
  })
})

it("SIGTERM follows a preStop hook, with the rest of the grace period", () => {
  const containers = [{ name: "main", lifecycle: { preStop: { sleep: { seconds: 10 } } } }]
  const view = {
    pod: { metadata: {}, spec: { containers, terminationGracePeriodSeconds: 30 }, status: {} },
    termination: { elapsed_ms: 10_000 },
    runs: [{ id: "a", name: "main", isRunning: true }],
    stopping: []
  }
  const stop = { type: "container.stopping", name: "main" }
  expect(work(stops, view)).toEqual(["hooked"])
  expect(unmet(stops, view, { ...stop, grace_ms: 20_000 })).toEqual([])
  expect(unmet(stops, view, { ...stop, grace_ms: 21_000 })).toEqual(["keepsWithinGrace"])
  expect(unmet(stops, view, { ...stop, grace_ms: 19_000 })).toEqual(["givesFullGrace"])
})
