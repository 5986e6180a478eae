/** The cases of the controller that mirrors Endpoints to EndpointSlices. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  create,
  type Fields,
  kept,
  labelled,
  list,
  named,
  patch,
  remove,
  type Steps
} from "#properties/harness/engine/generators/sessions/steps.ts"
import type { Situation, Suite } from "#properties/harness/engine/suite/case.ts"
import { change, controllerManager, counted, range, relabel } from "#properties/harness/engine/suite/objects.ts"
import { countedItems, type Counts, unlessDefect, withDeleted } from "#properties/harness/engine/suite/outcomes.ts"
import { firstOf, replaced } from "#properties/harness/engine/suite/watched-objects.ts"
import { missedDeletion } from "#properties/harness/engine/suite/components/shared/missed-deletion.ts"

const slices = "endpointslices"
const service = (spec: Fields = {}): SessionStep =>
  create("services", named("db", { spec: { ports: [{ port: 5432 }], ...spec } }))
const subsetsOf = (ip: string): Fields => ({
  subsets: [{ addresses: [{ ip }], notReadyAddresses: [{ ip: "192.0.2.9" }], ports: [{ port: 5432 }] }]
})
const endpoints = create("endpoints", named("db", subsetsOf("192.0.2.1")))
const given = [service(), endpoints]
const skipped = (value: string): SessionStep =>
  relabel("endpoints", "db", { "endpointslice.kubernetes.io/skip-mirror": value })
const findSlices = kept("slices", list(slices))
const firstSlice = "{{slices.items.0.metadata.name}}"
const managedBy = "endpointslice.kubernetes.io/managed-by"
const labels = { "kubernetes.io/service-name": "db", [managedBy]: "endpointslicemirroring-controller.k8s.io" }

const mirrored = (count: number, having: Fields = {}): Counts =>
  counted(slices, count, { metadata: { labels }, ...having })
const endpointOf = (ip: string, ready = true): Fields => ({ addresses: [ip], conditions: { ready } })
const mirrors = (ip = "192.0.2.1"): Counts => [
  ...mirrored(1),
  ...mirrored(1, { ports: [{ port: 5432 }], endpoints: { $only: [endpointOf(ip), endpointOf("192.0.2.9", false)] } })
]

const subset = (port: number, ...ips: ReadonlyArray<string>): Fields => ({
  addresses: ips.map((ip) => ({ ip })),
  ports: [{ port }]
})
const withSubsets = (...subsets: ReadonlyArray<Fields>): Steps => [
  service(),
  create("endpoints", named("db", { subsets }))
]
const withMetadata = (metadata: Fields): Steps => [
  service(),
  create("endpoints", named("db", subsetsOf("192.0.2.1"), metadata))
]
const lastApplied = "kubectl.kubernetes.io/last-applied-configuration"
const details = { hostname: "first", nodeName: "worker-1", targetRef: { kind: "Pod", name: "db-0" } }
const dnsPort = { name: "dns", port: 53, protocol: "UDP", appProtocol: "dns" }

const content: ReadonlyArray<Situation> = [
  {
    name: "A slice has every field of an address and of a port",
    given: withSubsets({ addresses: [{ ip: "192.0.2.1", ...details }], ports: [dnsPort] }),
    ends: mirrored(1, { endpoints: [details], ports: [dnsPort] })
  },
  {
    name: "Subsets with different ports get different slices",
    given: withSubsets(subset(1, "192.0.2.1"), subset(2, "192.0.2.2")),
    ends: [1, 2].flatMap((port) =>
      mirrored(1, { ports: { $only: [{ port }] }, endpoints: { $only: [endpointOf(`192.0.2.${port}`)] } })
    )
  },
  {
    name: "Subsets with the same port lose no address",
    given: withSubsets(subset(1, "192.0.2.1"), subset(1, "192.0.2.2")),
    ends: ["192.0.2.1", "192.0.2.2"].flatMap((ip) => mirrored(1, { endpoints: [endpointOf(ip)] }))
  },
  {
    name: "An IPv6 address that is not canonical gets its own slice",
    given: withSubsets(subset(1, "192.0.2.1", "2001:DB8:0:0::1")),
    ends: [...mirrored(2), ...mirrored(1, { addressType: "IPv6", endpoints: { $only: [endpointOf("2001:db8::1")] } })]
  },
  {
    name: "Only 1,000 addresses of a subset are mirrored",
    given: withSubsets(
      subset(1, ...range(1_001).map((index) => `198.18.${Math.floor(index / 250)}.${(index % 250) + 1}`))
    ),
    ends: countedItems(slices, "endpoints", 1_000)
  },
  {
    name: "Labels and annotations are copied, except that of kubectl",
    given: withMetadata({
      labels: { team: "shop", [managedBy]: "example.com" },
      annotations: { note: "kept", [lastApplied]: "{}" }
    }),
    ends: mirrored(1, {
      metadata: { labels: { ...labels, team: "shop" }, annotations: { note: "kept", [lastApplied]: null } }
    })
  },
  {
    name: "The Endpoints of a leader election are not mirrored",
    given: withMetadata({ annotations: { "control-plane.alpha.kubernetes.io/leader": "{}" } }),
    needsNoWork: true,
    ends: withDeleted(mirrored(0))
  },
  ...["labels", "annotations"].map((field) => ({
    name: `Only the ${field} of Endpoints change`,
    given,
    when: [patch("endpoints", "db", { metadata: { [field]: { team: "shop" } } })],
    ends: mirrored(1, { metadata: { [field]: { team: "shop" } } })
  }))
]

export const mirroringSuite: Suite = {
  component: "endpointslice-mirroring-controller",
  prefix: "mirror",
  process: controllerManager,
  subject: "endpoints",
  settle_ms: 4_000,
  groups: {
    content,
    watches: [
      {
        name: "Endpoints are added",
        given: [service()],
        when: [endpoints],
        writes: [{ verb: "create", resource: slices, does: "creates a slice" }],
        ends: mirrors()
      },
      { name: "A Service is added after its Endpoints", given: [endpoints], when: [service()], ends: mirrors() },
      {
        name: "An address changes",
        given,
        when: [patch("endpoints", "db", subsetsOf("192.0.2.2"))],
        writes: [{ verb: "update", resource: slices, does: "updates a slice" }],
        ends: mirrors("192.0.2.2")
      },
      {
        name: "Endpoints are labelled to be skipped",
        given,
        when: [skipped("true")],
        writes: [{ verb: "delete", resource: slices, does: "deletes a slice" }],
        ends: mirrored(0)
      },
      {
        name: "Endpoints are no longer labelled to be skipped",
        given: [...given, skipped("true")],
        when: [skipped("false")],
        ends: mirrors()
      },
      {
        name: "Endpoints are replaced by a namesake",
        given,
        when: [remove("endpoints", "db"), endpoints],
        ends: mirrors()
      },
      {
        name: "A Service gets a selector",
        given,
        when: [change("services", "db", { selector: labelled("db") })],
        ends: mirrored(0)
      },
      { name: "A Service is deleted", given, when: [remove("services", "db")], ends: mirrored(0) },
      { name: "Endpoints are deleted", given, when: [remove("endpoints", "db")], ends: mirrored(0), needsNoWork: true },
      {
        name: "A user adds a slice that the controller seems to manage",
        given,
        when: [
          create(
            slices,
            named("db-copy", { addressType: "IPv4", endpoints: [{ addresses: ["192.0.2.7"] }] }, { labels })
          )
        ],
        ends: mirrors()
      },
      {
        name: "A user removes the endpoints of a slice",
        given,
        when: [findSlices, patch(slices, firstSlice, { endpoints: [] })],
        ends: mirrors()
      },
      {
        name: "A user gives a slice to another manager",
        given,
        when: [findSlices, relabel(slices, firstSlice, { [managedBy]: "example.com" })],
        ends: [
          ...unlessDefect("relabelled-slice", mirrors()),
          ...counted(slices, 1, { metadata: { labels: { [managedBy]: "example.com" } } })
        ]
      },
      missedDeletion({
        says: "An Endpoints object",
        resource: "endpoints",
        name: "db",
        given,
        dependents: ["endpointslices.discovery.k8s.io"]
      }),
      {
        name: "A user deletes a slice",
        given,
        when: [findSlices, remove(slices, firstSlice)],
        ends: mirrors()
      },
      {
        ...replaced({
          says: "A Service",
          given: [endpoints],
          creation: service(),
          afterwards: [{ ...endpoints, mayFail: true }, patch("endpoints", "db", subsetsOf("192.0.2.2"))]
        }),
        ends: mirrors("192.0.2.2")
      },
      {
        ...replaced({ says: "A slice", given, ...firstOf(slices, ["addressType", "ports"]) }),
        defects: { "expired-watches": "relabelled-slice" },
        ends: mirrors()
      }
    ]
  }
}
