import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { allocate } from "#impl/scheduler/devices/allocator.ts"
import { Pools } from "#impl/scheduler/devices/pools.ts"
import { deleteProtection } from "#model/objects/devices.ts"
import { specification } from "#model/scheduler/devices/decision.ts"
import { canMeetClaims } from "#model/scheduler/devices/satisfiable.ts"
import { unmetBy } from "#model/specification.ts"
import { externalActor } from "#properties/framework/history/clients.ts"
import { onlyNode } from "#properties/cases/components/shared/devices.ts"
import { ExternalScheduler } from "#properties/testing/external-scheduler.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"
import { objectOf, Outcomes } from "#properties/testing/outcomes.ts"
import { drawValues } from "#harness/generate/draw-values.ts"

const driver = "gpu.example.com"
const node = objectOf("Node", "a")
const deviceClass = objectOf("DeviceClass", "gpu", {}, { namespace: undefined })
const sliceOf = (sizes) => {
  const devices = sizes.map((int, index) => ({
    name: `d${index}`,
    attributes: { size: { int }, bus: { int: index % 2 } }
  }))
  const spec = { driver, nodeName: "a", pool: { name: "a", generation: 1, resourceSliceCount: 1 }, devices }
  return objectOf("ResourceSlice", "a", { spec }, { namespace: undefined })
}
const requestOf = ([count, size, kind], index) => {
  const selectors = [{ cel: { expression: `device.attributes["${driver}"].size >= ${size}` } }]
  const exactly = { deviceClassName: "gpu", count, selectors }
  const firstAvailable = [
    { ...exactly, name: "first" },
    { name: "second", deviceClassName: "gpu", count: 3 - count }
  ]
  if (kind === "alternatives") return { name: `r${index}`, firstAvailable }
  return { name: `r${index}`, exactly: { ...exactly, ...(kind === "admin" && { adminAccess: true }) } }
}
const claimOf = (name, requests, constraints = []) =>
  objectOf("ResourceClaim", name, { spec: { devices: { requests: requests.map(requestOf), constraints } } })
const podOf = (name, spec = {}) =>
  objectOf("Pod", name, {
    spec: {
      schedulerName: "default-scheduler",
      containers: [],
      resourceClaims: [{ name: "gpu", resourceClaimName: name }],
      ...spec
    }
  })
const sameBus = { matchAttribute: `${driver}/bus` }

it("the allocator and the rules agree on which claims can be met", () => {
  const sizes = fc.array(fc.nat(2), { minLength: 2, maxLength: 8 })
  const kinds = fc.constantFrom("exact", "exact", "alternatives", "admin")
  const requests = fc.array(fc.tuple(fc.integer({ min: 1, max: 2 }), fc.nat(2), kinds), { minLength: 1, maxLength: 3 })
  const constraints = fc.subarray([{ ...sameBus, requests: ["r0"] }, sameBus, { matchAttribute: `${driver}/size` }])
  const results = drawValues(fc.tuple(sizes, requests, constraints), { seed: 1, numRuns: 500 }).map(
    ([all, ...spec]) => {
      const view = {
        pod: podOf("web"),
        claims: [claimOf("web", ...spec)],
        classes: [deviceClass],
        slices: [sliceOf(all)]
      }
      const demand = { claims: view.claims, classOf: () => deviceClass, allocated: new Set() }
      const allocation = allocate(demand, "a", new Pools(view.slices).on({ name: "a", labels: {} }))?.get("web")
      expect(canMeetClaims(view, view.pod, node)).toBe(allocation !== undefined)
      if (allocation === undefined) return false
      const write = { type: "claim.allocated", name: "web", uids: ["web"], node: "a", isProtected: true }
      expect(unmetBy(specification.chart, view, { ...write, ...allocation.devices })).toEqual([])
      return true
    }
  )
  expect(new Set(results).size).toBe(2)
})

it("a request for all devices needs each device of the slices with its nodeSelector", () => {
  const inZone = (name, zone) => {
    const { spec } = sliceOf([1, 1])
    const matchExpressions = [{ key: "zone", operator: "In", values: [zone] }]
    const nodeSelector = { nodeSelectorTerms: [{ matchExpressions }] }
    const placed = { ...spec, nodeName: undefined, nodeSelector, pool: { ...spec.pool, name } }
    return objectOf("ResourceSlice", name, { spec: placed }, { namespace: undefined })
  }
  const requests = [{ name: "all", exactly: { deviceClassName: "gpu", allocationMode: "All" } }]
  const view = {
    pod: podOf("web"),
    claims: [objectOf("ResourceClaim", "web", { spec: { devices: { requests } } })],
    classes: [deviceClass],
    slices: [inZone("near", "a"), inZone("far", "b")]
  }
  const unmetWith = (...devices) => {
    const results = devices.map((device) => ({ request: "all", driver, pool: "near", device }))
    const write = { type: "claim.allocated", name: "web", uids: ["web"], node: "a", isProtected: true, results }
    return unmetBy(specification.chart, view, write)
  }
  expect(unmetWith("d0", "d1")).toEqual([])
  expect(unmetWith("d0")).toHaveLength(1)
})

it("a kubelet may not drop the names of a pod's claims", () => {
  const named = { resourceClaimStatuses: [{ name: "gpu", resourceClaimName: "web-gpu" }] }
  const posted = (status) =>
    new Outcomes({ isExternal: true, replaced: "scheduler", resources: ["resourceclaims"] })
      .put(0, "pods", { ...podOf("web"), status: named })
      .put(1, "pods", { ...podOf("web"), status })
      .writtenBy("kubelet")
      .check("kubelet.claim-statuses-kept")
  expect(posted({ ...named, phase: "Running" })).toBe("held")
  expect(posted({ phase: "Running" })).toContain("changed by its kubelet")
})

describe("the trace of an external scheduler", () => {
  const pair = (name) => claimOf(name, [[2, 1]], [sameBus])
  const allocated = (name, devices, finalizers = [deleteProtection]) => {
    const results = devices.map((index) => ({ request: "r0", driver, pool: "a", device: `d${index}` }))
    const allocation = { devices: { results }, nodeSelector: onlyNode("a") }
    const status = { allocation, reservedFor: [{ resource: "pods", name, uid: name }] }
    return objectOf("ResourceClaim", name, { spec: pair(name).spec, status }, { finalizers })
  }
  const start = () =>
    new Outcomes({ isExternal: true, replaced: "scheduler", resources: ["resourceclaims"] })
      .put(0, "nodes", node, objectOf("Node", "b"))
      .put(0, "deviceclasses", deviceClass)
      .put(0, "resourceslices", sliceOf([1, 1, 1, 1, 0]))
      .put(0, "resourceclaims", pair("web"), pair("db"))
      .put(0, "pods", podOf("web"), podOf("db"))
  const writing = (claim, trace = start()) => trace.write(100_000, "update", "resourceclaims", claim, externalActor)
  const reserved = () => writing(allocated("web", [0, 2]))

  it.each([
    ["held", [0, 2]],
    ["haveCounts", [0]],
    ["areFree", [0, 0]],
    ["areOffered", [0, 6]],
    ["areSelected", [0, 4]],
    ["matchAttributes", [0, 1]],
    ["isProtected", [0, 2], []]
  ])("gives %s for the devices %j", (result, devices, finalizers = undefined) => {
    expect(writing(allocated("web", devices, finalizers)).check("scheduler.allocation-meets-claim")).toContain(result)
  })

  it.each([
    ["stateAdminAccess", (devices) => ({ results: devices.results.map((one) => ({ ...one, adminAccess: true })) })],
    ["areConfigured", (devices) => ({ ...devices, config: [{ source: "FromClass", opaque: { driver } }] })]
  ])("gives %s for an allocation with more than the claim asks for", (result, changed) => {
    const claim = allocated("web", [0, 2])
    claim.status.allocation.devices = changed(claim.status.allocation.devices)
    expect(writing(claim).check("scheduler.allocation-meets-claim")).toContain(result)
  })

  it("must restrict an allocation to the nodes that its slice selects", () => {
    const nodeSelector = { nodeSelectorTerms: [{ matchExpressions: [{ key: "rack", operator: "Exists" }] }] }
    const { spec, ...slice } = sliceOf([1, 1, 1])
    const withSelector = (given) => {
      const claim = allocated("web", [0, 2])
      claim.status.allocation.nodeSelector = given
      const trace = start().put(1, "resourceslices", { ...slice, spec: { ...spec, nodeName: undefined, nodeSelector } })
      return writing(claim, trace).check("scheduler.allocation-meets-claim")
    }
    expect(withSelector(nodeSelector)).toBe("held")
    expect(withSelector(undefined)).toContain("areOffered")
  })

  it("may repeat only an allocation that the scheduler need not know", () => {
    const id = "scheduler.device-allocated-once"
    const byOther = (at_ms) =>
      start()
        .put(at_ms, "resourceclaims", allocated("web", [0, 2]))
        .writtenBy("kubectl")
    expect(writing(allocated("db", [1, 3]), reserved()).check(id)).toBe("held")
    expect(writing(allocated("db", [0, 2]), reserved()).check(id)).toContain("which default/web has")
    expect(writing(allocated("db", [0, 2]), byOther(99_999)).check(id)).toBe("allocation-unobserved")
    expectNearMiss("allocation-unobserved", writing(allocated("db", [0, 2]), byOther(1_000)).check(id)).toContain(
      "which default/web has"
    )
  })

  it("may leave a pod waiting until the next flush only after another pod's placement was abandoned", () => {
    const boundAfter = (status, wait_ms) =>
      new ExternalScheduler(["resourceclaims"])
        .namespace({})
        .put("deviceclasses", deviceClass)
        .put("resourceslices", sliceOf([1, 1, 1, 1, 0]))
        .put("resourceclaims", pair("web"))
        .pod("db", { cpu: 64, resourceClaims: podOf("db").spec.resourceClaims, status })
        .remove("db")
        .pod("web", { resourceClaims: podOf("web").spec.resourceClaims })
        .wait(wait_ms)
        .bind("web", "a")
        .check("binds-promptly", 0)
    expect(boundAfter({ nominatedNodeName: "a" }, 300_000)).toBe("no-wake-up-for-abandoned-allocation")
    expectNearMiss("no-wake-up-for-abandoned-allocation", boundAfter({ nominatedNodeName: "a" }, 450_000)).toContain(
      "it fits a"
    )
    expect(boundAfter({}, 300_000)).toContain("it fits a")
  })

  it("may leave a pod waiting until the next flush only if the deleted claim still had its devices", () => {
    const boundAfter = (lastVersion, wait_ms) =>
      new ExternalScheduler(["resourceclaims"])
        .namespace({})
        .put("deviceclasses", deviceClass)
        .put("resourceslices", sliceOf([1, 1, 1, 1, 0]))
        .put("resourceclaims", allocated("db", [0, 2]))
        .put("resourceclaims", pair("web"))
        .pod("web", { resourceClaims: podOf("web").spec.resourceClaims })
        .put("resourceclaims", lastVersion)
        .drop("resourceclaims", lastVersion)
        .wait(wait_ms)
        .bind("web", "a")
        .check("binds-promptly", 0)
    expect(boundAfter(allocated("db", [0, 2]), 300_000)).toBe("no-wake-up-for-deleted-claim")
    expectNearMiss("no-wake-up-for-deleted-claim", boundAfter(allocated("db", [0, 2]), 450_000)).toContain("it fits a")
    expectNearMiss("no-wake-up-for-deleted-claim", boundAfter(pair("db"), 300_000)).toContain("it fits a")
  })

  it("must reserve a claim on the node before the binding", () => {
    const bound = (trace, nodeName) =>
      trace
        .write(100_001, "update", "pods", podOf("web", { nodeName }), externalActor)
        .check("scheduler.claims-reserved-first")
    expect(bound(reserved(), "a")).toBe("held")
    expect(bound(reserved(), "b")).toContain("never reserved")
    expect(bound(start(), "a")).toContain("never reserved")
  })

  it("must reserve a claim before the pod's sandbox", () => {
    const created = { type: "sandbox.created", pod: "default/web", podUid: "web" }
    const started = (trace) =>
      trace.event(100_001, "container-runtime/a", created).check("kubelet.claims-reserved-first")
    expect(started(reserved())).toBe("held")
    expect(started(start())).toContain("never reserved")
  })
})

describe("a cycle that finds no node for a pod with a claim", () => {
  const urgent = podOf("web", { priority: 100 })
  const low = podOf("low", { nodeName: "a", resourceClaims: undefined })
  const cluster = ({ pods = "2", published_ms = 0, size = 1 } = {}) =>
    new Outcomes({ isExternal: true, replaced: "scheduler", resources: ["resourceclaims"] })
      .put(0, "nodes", objectOf("Node", "a", { status: { allocatable: { pods } } }))
      .put(0, "deviceclasses", deviceClass)
      .put(0, "resourceclaims", claimOf("web", [[1, 1]]))
      .put(0, "pods", low, urgent)
      .put(published_ms, "resourceslices", sliceOf([size]))
  const checkedLater = (trace, id) => trace.put(200_000, "pods", podOf("later")).check(`scheduler.${id}`)
  const preempting = (trace, id) => checkedLater(trace.write(100_000, "delete", "pods", low, externalActor), id)

  it("may not report it as Unschedulable while a device is surely free", () => {
    const status = { conditions: [{ type: "PodScheduled", status: "False", reason: "Unschedulable" }] }
    const reported = (trace) => {
      trace.write(100_000, "patch", "pods", { ...urgent, status }, externalActor)
      return checkedLater(trace, "unschedulable-only-if-no-node-fits")
    }
    expect(reported(cluster())).toContain("it fits on a")
    expect(reported(cluster({ size: 0 }))).toBe("held")
    expect(reported(cluster({ published_ms: 99_999 }))).toBe("held")
    expect(reported(cluster().put(0, "pods", podOf("rival")))).toBe("held")
  })

  it("may not preempt if the pod fits already", () => {
    expect(preempting(cluster(), "victim-needed")).toContain("without preemption")
    expect(preempting(cluster({ pods: "1" }), "victim-needed")).toBe("held")
  })

  it("may preempt only on a node that has the device in some view", () => {
    const losing = (at_ms) => cluster({ pods: "1" }).put(at_ms, "resourceslices", sliceOf([0]))
    expect(preempting(losing(99_999), "preemptor-has-devices")).toBe("held")
    expect(preempting(losing(1_000), "preemptor-has-devices")).toContain("cannot be met on a")
  })
})
