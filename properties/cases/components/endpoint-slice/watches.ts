/** The changes that the EndpointSlice controller must notice. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { after, create, type Fields, held, labelled, named, patch, remove } from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import {
  change,
  controllerManager,
  counted,
  createNode,
  exiting,
  gated,
  neverReady,
  own,
  podOf,
  relabel,
  removeNow,
  setReady
} from "#properties/cases/objects.ts"
import {
  type Counts,
  createdBefore,
  createdSince,
  sometime,
  unlessDefect,
  withDeleted
} from "#properties/cases/outcomes.ts"
import { firstOf, replaced } from "#properties/cases/watched-objects.ts"
import {
  byName,
  conditionsOf,
  deletePod,
  findSlices,
  firstSlice,
  http,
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
  twoPods,
  usual,
  webPort,
  withContainerPorts,
  withHostname,
  withLabels,
  withPorts
} from "#properties/cases/components/endpoint-slice/services.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import { lead_ms } from "#properties/cases/watch-faults.ts"
import { checking, withChecks } from "#properties/cases/requirements.ts"

const update = { verb: "update", resource: slices, does: "updates a slice" } as const
const otherPod = podOf("other", "other-0")

const changed = (name: string, spec: Fields, ends: Counts): Situation => ({
  name,
  given: [...usual, otherPod, pod("waiting", neverReady)],
  when: [change("services", "web", spec)],
  ends
})

const noted = { metadata: { annotations: { note: "kept" } } }

/** A needless write of the same content changes nothing, so a user's annotation makes it visible. */
const syncsWithoutWork: ReadonlyArray<Situation> = Object.entries({
  "A placeholder": [service()],
  "The placeholder of a headless Service with labels": [service({ clusterIP: "None" }, { labels: { team: "shop" } })],
  "A slice with endpoints": usual
}).map(([says, given]) => ({
  name: `${says} keeps a user's annotation through a sync without work`,
  given: [...given, after(10_000, findSlices), patch(slices, firstSlice, noted)],
  when: [patch("services", "web", noted)],
  needsNoWork: true,
  ends: counted(slices, 1, noted)
}))

const holdSlice = [after(8_000, findSlices), patch(slices, firstSlice, { metadata: held })]
const notTerminating = { metadata: { deletionTimestamp: null } }
const podOnPort = (name: string, port: number): SessionStep => pod(name, withContainerPorts(webPort(port)))

/** No known defect exempts these ways in which a slice stays after its deletion. */
export const terminatingSlices: ReadonlyArray<Situation> = [
  {
    name: "The controller deletes a slice that has a finalizer, and then a pod needs the same port again",
    checks: ["slice.sync/terminating"],
    given: [byName, podOnPort("web-0", 8081), ...holdSlice, podOnPort("web-1", 8082)],
    when: [removeNow("pods", "web-0"), after(10_000, podOnPort("web-2", 8081))],
    ends: ["web-1", "web-2"].flatMap((name) => listed(1, { targetRef: { name } }, notTerminating))
  },
  {
    name: "A user deletes a slice that has a finalizer while the process is down",
    checks: ["slice.sync/terminating"],
    given: [...usual, ...holdSlice],
    when: [remove(slices, firstSlice)],
    faults: [{ type: "process.crash", at_ms: -lead_ms, process: controllerManager, restart_ms: 2_000 }],
    ends: listed(2, {}, notTerminating)
  }
]

export const watches: ReadonlyArray<Situation> = [
  {
    name: "A pod is added",
    checks: ["slice.sync/pod", "slice.write/rest"],
    given: usual,
    when: [pod("web-2")],
    ends: listsOnly("web-0", "web-1", "web-2")
  },
  {
    name: "The first pod is added",
    checks: ["slice.sync/pod", "slice.write/rest"],
    given: [service()],
    when: [pod()],
    ends: [...listsOnly("web-0"), ...counted(slices, 1)]
  },
  {
    name: "A pod's labels change so that the Service selects it",
    checks: ["slice.sync/pod", "slice.write/rest"],
    given: [...usual, otherPod],
    when: [relabel("pods", "other-0", labelled("web"))],
    writes: [update],
    ends: listsOnly("web-0", "web-1", "other-0")
  },
  {
    name: "A pod's labels change so that the Service no longer selects it",
    checks: ["slice.sync/pod", "slice.write/drop"],
    given: usual,
    when: [relabel("pods", "web-0", labelled("other"))],
    ends: listsOnly("web-1")
  },
  {
    name: "A pod loses all its labels",
    checks: ["slice.sync/pod", "slice.write/drop"],
    given: usual,
    when: [relabel("pods", "web-0", null)],
    ends: listsOnly("web-1")
  },
  {
    name: "A pod moves from one Service to another",
    checks: ["slice.sync/pod", "slice.write/drop"],
    given: [...usual, service({ selector: labelled("other") }, {}, "other")],
    when: [relabel("pods", "web-0", labelled("other"))],
    ends: [...listsOnly("web-1"), ...listed(1, {}, slicesOf("other"))]
  },
  {
    name: "A pod becomes ready",
    checks: ["slice.sync/pod", "slice.write/correct"],
    given: [service(), pod("web-0", gated())],
    when: [setReady("web-0", true)],
    ends: listed(1, conditionsOf(true, true, false))
  },
  {
    name: "A pod stops being ready",
    checks: ["slice.sync/pod", "slice.write/correct"],
    given: [service(), pod("web-0", gated()), setReady("web-0", true)],
    when: [setReady("web-0", false)],
    ends: listed(1, conditionsOf(false, false, false))
  },
  {
    name: "A pod's IP changes",
    checks: ["slice.endpoint/entry", "slice.sync/pod"],
    given: [createNode(own("node")), service(), ...podWithAddress("web-0", own("node"), "192.0.2.20")],
    when: [patch("pods", "web-0", { status: { podIP: "192.0.2.21", podIPs: null } }, { subresource: "status" })],
    ends: [...listed(1), ...listed(1, { addresses: { $only: ["192.0.2.21"] } })]
  },
  {
    name: "A pod that is not ready loses its IP",
    checks: ["slice.pods/address"],
    given: [createNode(own("node")), service(), ...podWithAddress("web-0", own("node"), "192.0.2.22")],
    when: [patch("pods", "web-0", { status: { podIP: null, podIPs: null } }, { subresource: "status" })],
    ends: listed(0)
  },
  {
    name: "A pod's only container exits",
    checks: ["slice.sync/pod", "slice.write/correct"],
    given: [service(), pod("web-0", exiting(0, 7_000)), pod("web-1")],
    lasts_ms: 12_000,
    ends: [
      ...listed(1, { conditions: { ready: true } }),
      ...listed(0, { targetRef: { name: "web-0" }, conditions: { serving: true } })
    ]
  },
  {
    name: "A pod is deleted gracefully",
    checks: ["slice.sync/pod", "slice.write/drop"],
    given: usual,
    when: deletePod,
    ends: listsOnly("web-1")
  },
  {
    name: "A pod is deleted at once",
    checks: ["slice.sync/pod", "slice.write/drop"],
    given: usual,
    when: [removeNow("pods", "web-0")],
    ends: listsOnly("web-1")
  },
  {
    name: "The last pod is deleted",
    checks: ["slice.write/placeholder"],
    given: [service(), pod()],
    when: [removeNow("pods", "web-0")],
    ends: [...listed(0), ...counted(slices, 1)]
  },
  {
    name: "A pod is replaced by a namesake",
    checks: ["slice.sync/pod", "slice.write/correct"],
    given: usual,
    when: [removeNow("pods", "web-0"), pod("web-0", withHostname("web"))],
    ends: [...listsBoth, ...listed(1, { hostname: "first" })]
  },
  {
    name: "The last pod with its port number is deleted",
    checks: ["slice.write/delete"],
    given: [byName, ...[8081, 8082].map((port) => pod(`port-${port}`, withContainerPorts(webPort(port))))],
    when: [removeNow("pods", "port-8081")],
    writes: [{ verb: "delete", resource: slices, does: "deletes a slice" }],
    ends: [...counted(slices, 1), ...listsOnly("port-8082")]
  },
  {
    name: "A Service is added after its pods",
    checks: ["slice.sync/service"],
    given: twoPods,
    when: [service()],
    writes: [{ verb: "create", resource: slices, does: "creates a slice" }],
    ends: [...listsBoth, ...counted(slices, 1)]
  },
  withChecks(
    ["slice.sync/service", "slice.pods/selected"],
    changed("A Service's selector changes", { selector: labelled("other") }, listsOnly("other-0"))
  ),
  // The slices of a Service without a selector are the user's.
  {
    ...changed("A Service loses its selector", { selector: null }, listed(3)),
    checks: ["slice.sync/skip"],
    needsNoWork: true
  },
  withChecks(
    ["slice.sync/service", "slice.ports/entry"],
    changed("A Service's targetPort changes", { ports: [{ ...http, targetPort: 8081 }] }, [
      ...listed(3),
      ...withPorts(3, { port: 8081 })
    ])
  ),
  withChecks(
    ["slice.sync/service", "slice.ports/entry"],
    changed(
      "A Service's port gets an appProtocol",
      { ports: [{ ...http, appProtocol: "http" }] },
      withPorts(3, { appProtocol: "http" })
    )
  ),
  withChecks(
    ["slice.sync/service", "slice.ports/entry"],
    changed(
      "A Service gets a second port",
      { ports: [http, { name: "admin", port: 81 }] },
      withPorts(3, { port: 8080 }, { port: 81 })
    )
  ),
  withChecks(
    ["slice.sync/service", "slice.endpoint/publish"],
    changed(
      "A Service begins to publish addresses that are not ready",
      { publishNotReadyAddresses: true },
      listed(3, { conditions: { ready: true } })
    )
  ),
  {
    name: "A pod's annotation changes, and no endpoint does",
    checks: ["slice.write/unchanged"],
    given: [...twoPods, after(6_000, service())],
    when: [
      patch("pods", "web-0", { metadata: { annotations: { note: "new" } } }),
      after(2_000, patch("services", "web", { metadata: { annotations: { note: "new" } } }))
    ],
    needsNoWork: true,
    ends: [...withDeleted(createdSince(noSlice)), ...listed(2, {}, { metadata: { generation: 1 } })]
  },
  {
    name: "A Service without pods is synced again, and keeps its placeholder",
    checks: ["slice.write/placeholder"],
    given: [service()],
    when: [patch("services", "web", { metadata: { annotations: { note: "new" } } })],
    needsNoWork: true,
    ends: withDeleted(counted(slices, 1))
  },
  {
    name: "A user deletes a slice that has a finalizer",
    checks: ["slice.sync/terminating"],
    given: [...usual, after(4_000, findSlices), patch(slices, firstSlice, { metadata: held })],
    when: [findSlices, remove(slices, firstSlice), after(2_000, pod("web-2"))],
    ends: unlessDefect("terminating-slice-awaited", listed(3, {}, { metadata: { deletionTimestamp: null } }))
  },
  {
    name: "A Service gets a selector",
    checks: ["slice.sync/service"],
    given: [service({ selector: null }), ...twoPods],
    when: [change("services", "web", { selector: labelled("web") })],
    ends: listsBoth
  },
  {
    name: "A Service gets a label",
    checks: ["slice.write.metadata/relabel"],
    given: usual,
    when: [relabel("services", "web", { team: "shop" })],
    ends: withLabels(2, { team: "shop" })
  },
  {
    name: "A Service loses a label",
    checks: ["slice.write.metadata/relabel"],
    given: [service({}, { labels: { team: "shop" } }), pod()],
    when: [relabel("services", "web", null)],
    ends: withLabels(1, { team: null })
  },
  {
    name: "A Service is deleted",
    checks: ["slice.sync/skip"],
    given: usual,
    when: [remove("services", "web")],
    needsNoWork: true,
    ends: noSlice
  },
  {
    name: "A Service is replaced by a namesake",
    checks: ["slice.write/delete"],
    given: usual,
    when: [remove("services", "web"), service()],
    ends: [...listsBoth, ...createdBefore(noSlice)]
  },
  {
    name: "A user deletes a slice",
    checks: ["slice.sync/slice"],
    given: usual,
    when: [findSlices, remove(slices, firstSlice)],
    ends: listsBoth
  },
  {
    name: "A user removes the endpoints of a slice",
    checks: ["slice.sync/slice"],
    given: usual,
    when: [findSlices, patch(slices, firstSlice, { endpoints: [] })],
    ends: listsBoth
  },
  {
    name: "A user gives a slice to another manager",
    checks: ["slice.sync/slice"],
    given: usual,
    when: [findSlices, relabel(slices, firstSlice, { "endpointslice.kubernetes.io/managed-by": "example.com" })],
    ends: [
      ...unlessDefect("relabelled-slice", listsBoth),
      ...counted(slices, 1, slicesOf("web", { "endpointslice.kubernetes.io/managed-by": "example.com" }))
    ]
  },
  {
    name: "A user labels a slice with the name of another Service",
    checks: ["slice.sync/moved"],
    given: usual,
    when: [findSlices, relabel(slices, firstSlice, { "kubernetes.io/service-name": "other" })],
    ends: unlessDefect("relabelled-slice", listsBoth)
  },
  {
    name: "A user adds a slice that the controller seems to manage",
    checks: ["slice.sync/slice"],
    given: usual,
    when: [
      create(
        slices,
        named("web-copy", { addressType: "IPv4", endpoints: [{ addresses: ["192.0.2.1"] }] }, { labels: managedLabels })
      )
    ],
    ends: listsBoth
  },
  {
    name: "A user labels a slice with the name of another Service that exists",
    checks: ["slice.sync/moved"],
    given: [...usual, service({ selector: labelled("other") }, {}, "other")],
    when: [findSlices, relabel(slices, firstSlice, { "kubernetes.io/service-name": "other" })],
    ends: [...unlessDefect("relabelled-slice", listsBoth), ...listed(0, {}, slicesOf("other"))]
  },
  {
    name: "A pod's Node is deleted, and then the Service changes",
    checks: ["slice.pods/node"],
    given: [...usual, createNode(own("node")), ...podWithAddress("web-2", own("node"), "192.0.2.50")],
    when: [remove("nodes", own("node")), after(12_000, change("services", "web", { publishNotReadyAddresses: true }))],
    timeline: sometime(listed(1, { targetRef: { name: "web-2" }, conditions: { ready: true }, zone: null }), {
      until_ms: 25_000
    }),
    ends: listed(2, { conditions: { serving: true } })
  },
  {
    name: "A Node is added, and then a pod on it",
    checks: ["slice.endpoint/zone"],
    given: usual,
    when: [createNode(own("node")), ...podWithAddress("web-2", own("node"), "192.0.2.30")],
    ends: listed(1, { zone: "zone-c" })
  },
  {
    name: "A Node's zone changes, and then a pod on it is added",
    checks: ["slice.endpoint/zone"],
    given: [...usual, createNode(own("node"))],
    when: [
      relabel("nodes", own("node"), { [zoneLabel]: "zone-d" }),
      ...podWithAddress("web-2", own("node"), "192.0.2.40").map((step) => after(2_000, step))
    ],
    ends: listed(1, { zone: "zone-d" })
  },
  {
    ...replaced({ says: "A slice", given: usual, ...firstOf(slices, ["addressType", "ports"]) }),
    checks: ["slice.sync/slice"],
    defects: { "expired-watches": "relabelled-slice" },
    ends: listsBoth
  },
  {
    ...replaced({
      says: "The Node of a future pod",
      given: usual,
      creation: createNode(own("node")),
      afterwards: podWithAddress("web-2", own("node"), "192.0.2.60")
    }),
    checks: ["slice.endpoint/zone"],
    ends: listed(1, { zone: "zone-c" })
  },
  ...checking(["slice.write/unchanged", "slice.write/annotations"], syncsWithoutWork)
]
