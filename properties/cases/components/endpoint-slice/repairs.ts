/**
 * The cases in which a slice differs from what the controller would write.
 * Source: endpointslice/reconciler.go, util/controller_utils.go EndpointsEqualBeyondHash, v1.36.
 */
import {
  conditionsOf,
  findSlices,
  firstSlice,
  listed,
  listsBoth,
  listsOnly,
  managedLabels,
  noSlice,
  pod,
  podWithAddress,
  service,
  slices,
  slicesOf,
  usual
} from "#properties/cases/components/endpoint-slice/services.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  after,
  create,
  createPod,
  type Fields,
  held,
  jsonPatch,
  labelled,
  named,
  patch,
  podSpecWith,
  remove,
  removeAll,
  type Steps
} from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import {
  change,
  counted,
  createNode,
  elsewhere,
  inNamespace,
  later,
  manual,
  own,
  relabel
} from "#properties/cases/objects.ts"
import { failingInCase } from "#properties/cases/components/shared/request-faults.ts"
import { checking } from "#properties/cases/requirements.ts"

const placed = pod("web-0", podSpecWith({ nodeName: "worker-1" }))
const editEndpoint = (field: string, value: unknown): Steps => {
  const path = `/endpoints/0/${field}`
  return [
    findSlices,
    patch(slices, firstSlice, [value === null ? { op: "remove", path } : { op: "add", path, value }], jsonPatch)
  ]
}
const restored = listed(1, {
  ...conditionsOf(true, true, false),
  nodeName: "worker-1",
  zone: "zone-a",
  hints: null,
  targetRef: { kind: "Pod", name: "web-0" }
})
const zoneHint = { forZones: [{ name: "zone-d" }] }

const edits: ReadonlyArray<readonly [field: string, value: unknown]> = [
  ["nodeName", "worker-2"],
  ["nodeName", null],
  ["zone", "zone-d"],
  ["zone", null],
  ["conditions/ready", null],
  ["conditions/serving", false],
  ["conditions/terminating", true],
  ["targetRef/kind", "Node"],
  ["hints", zoneHint]
]

const ofEndpoints: ReadonlyArray<Situation> = [
  ...checking(
    ["slice.write/correct", "slice.sync/slice"],
    edits.map(([field, value]) => ({
      name: `A user ${value === null ? "removes" : "changes"} the field ${field.replace("/", ".")} of an endpoint`,
      given: [service(), placed],
      when: editEndpoint(field, value),
      ends: restored
    }))
  ),
  {
    name: "A user gives a hint for a zone to an endpoint without a zone",
    checks: ["slice.hints/zone"],
    given: [
      createNode(own("node"), { labels: { [zoneLabel]: "" } }),
      service({ trafficDistribution: "PreferSameZone", publishNotReadyAddresses: true }),
      ...podWithAddress("web-0", own("node"), "192.0.2.1")
    ],
    when: editEndpoint("hints", zoneHint),
    ends: listed(1, { zone: null, hints: null })
  },
  {
    name: "A Service's selector changes so that it keeps one pod, loses one and gains one",
    checks: ["slice.pods/selected"],
    given: [
      service(),
      pod("loses"),
      pod("keeps", podSpecWith(), { labels: { ...labelled("web"), tier: "front" } }),
      createPod("gains", podSpecWith(), { labels: { tier: "front" } })
    ],
    when: [change("services", "web", { selector: { app: null, tier: "front" } })],
    ends: listsOnly("keeps", "gains")
  }
]

const addSlice = (addressType: string, address: string, labels: Fields = managedLabels): SessionStep =>
  create(slices, named("added", { addressType, endpoints: [{ addresses: [address] }] }, { labels }))
const onlyOwnSlice = [...listsBoth, ...counted(slices, 1)]

const ofSlices: ReadonlyArray<Situation> = [
  {
    name: "A user adds an IPv6 slice to an IPv4 Service, which the controller seems to manage",
    checks: ["slice.write/delete"],
    given: usual,
    when: [addSlice("IPv6", "2001:db8::1")],
    ends: onlyOwnSlice
  },
  {
    name: "The request that deletes a slice of the type FQDN fails once",
    checks: ["slice.write/delete"],
    given: usual,
    when: [addSlice("FQDN", "example.org")],
    faults: [failingInCase("delete", slices)],
    ends: onlyOwnSlice
  },
  ...checking(
    ["slice.sync/foreign"],
    Object.entries({ "an empty": "", no: undefined }).map(([says, name]) => ({
      name: `A slice that the controller seems to manage has ${says} name of a Service, and stays`,
      given: usual,
      when: [addSlice("IPv4", "192.0.2.1", { ...managedLabels, "kubernetes.io/service-name": name })],
      needsNoWork: true,
      ends: [...listsBoth, ...counted(slices, 2)]
    }))
  ),
  ...checking(
    ["slice.write.metadata/relabel"],
    Object.entries({ changes: "bank", loses: null }).map(([does, team]) => ({
      name: `A Service without pods ${does} a label`,
      given: [service({}, { labels: { team: "shop" } })],
      when: [relabel("services", "web", { team })],
      ends: [...counted(slices, 1), ...counted(slices, 1, slicesOf("web", { team }))]
    }))
  ),
  {
    name: "A Service without pods gets a label",
    checks: ["slice.write.metadata/relabel"],
    given: [service()],
    when: [relabel("services", "web", { team: "shop" })],
    ends: [...counted(slices, 1), ...counted(slices, 1, slicesOf("web", { team: "shop" }))]
  },
  {
    name: "A slice is deleted in a terminating namespace, which a pod keeps",
    checks: ["common.retry/namespace"],
    given: [
      create("namespaces", named(elsewhere)),
      ...later(
        2_000,
        [service(), createPod("held", manual(), held)].map((step) => inNamespace(elsewhere, step))
      ),
      after(2_000, remove("namespaces", elsewhere))
    ],
    when: [inNamespace(elsewhere, removeAll(slices, {}))],
    needsNoWork: true,
    ends: noSlice
  }
]

export const repairs: ReadonlyArray<Situation> = [...ofEndpoints, ...ofSlices]
