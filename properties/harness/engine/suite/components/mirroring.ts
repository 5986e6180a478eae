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
  remove
} from "#properties/harness/engine/generators/sessions/steps.ts"
import type { EndState, Suite } from "#properties/harness/engine/suite/case.ts"
import { missedDeletion } from "#properties/harness/engine/suite/components/shared/missed-deletion.ts"
import { change, controllerManager, counted, relabel } from "#properties/harness/engine/suite/objects.ts"
import { firstOf, replaced } from "#properties/harness/engine/suite/watched-objects.ts"

const slices = "endpointslices"
const service = (spec: Fields = {}): SessionStep =>
  create("services", named("db", { spec: { ports: [{ port: 5432 }], ...spec } }))
const subsetsOf = (ip: string): Fields => ({
  subsets: [{ addresses: [{ ip }], notReadyAddresses: [{ ip: "192.0.2.9" }], ports: [{ port: 5432 }] }]
})
const endpoints = create("endpoints", named("db", subsetsOf("192.0.2.1")))
const given = [service(), endpoints]
const mirrored = (count: number): ReadonlyArray<EndState> => counted(slices, count)
const skipped = (value: string): SessionStep =>
  relabel("endpoints", "db", { "endpointslice.kubernetes.io/skip-mirror": value })
const findSlices = kept("slices", list(slices))
const firstSlice = "{{slices.items.0.metadata.name}}"
const managedBy = "endpointslice.kubernetes.io/managed-by"
const labels = { "kubernetes.io/service-name": "db", [managedBy]: "endpointslicemirroring-controller.k8s.io" }

export const mirroringSuite: Suite = {
  component: "endpointslice-mirroring-controller",
  prefix: "mirror",
  process: controllerManager,
  subject: "endpoints",
  settle_ms: 4_000,
  groups: {
    watches: [
      {
        name: "Endpoints are added",
        given: [service()],
        when: [endpoints],
        writes: [{ verb: "create", resource: slices, does: "creates a slice" }],
        ends: mirrored(1)
      },
      { name: "A Service is added after its Endpoints", given: [endpoints], when: [service()], ends: mirrored(1) },
      {
        name: "An address changes",
        given,
        when: [patch("endpoints", "db", subsetsOf("192.0.2.2"))],
        writes: [{ verb: "update", resource: slices, does: "updates a slice" }]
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
        ends: mirrored(1)
      },
      { name: "Endpoints are replaced by a namesake", given, when: [remove("endpoints", "db"), endpoints] },
      { name: "A Service gets a selector", given, when: [change("services", "db", { selector: labelled("db") })] },
      { name: "A Service is deleted", given, when: [remove("services", "db")] },
      { name: "Endpoints are deleted", given, when: [remove("endpoints", "db")], ends: mirrored(0) },
      {
        name: "A user adds a slice that the controller seems to manage",
        given,
        when: [
          create(
            slices,
            named("db-copy", { addressType: "IPv4", endpoints: [{ addresses: ["192.0.2.7"] }] }, { labels })
          )
        ],
        ends: mirrored(1)
      },
      {
        name: "A user removes the endpoints of a slice",
        given,
        when: [findSlices, patch(slices, firstSlice, { endpoints: [] })],
        ends: counted(slices, 1, { endpoints: [{}] })
      },
      {
        name: "A user gives a slice to another manager",
        given,
        when: [findSlices, relabel(slices, firstSlice, { [managedBy]: "example.com" })],
        ends: mirrored(2)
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
        ends: mirrored(1)
      },
      replaced({ says: "A Service", given: [endpoints], creation: service() }),
      replaced({ says: "A slice", given, ...firstOf(slices, ["addressType", "ports"]) })
    ]
  }
}
