/** Sessions about the predecessors of ReplicaSets and EndpointSlices: ReplicationControllers and Endpoints. */
import * as fc from "fast-check"
import { skipMirrorLabel } from "#model/objects/endpoints.ts"
import {
  after,
  create,
  createPod,
  type Fields,
  inStages,
  labelled,
  named,
  nthPod,
  patch,
  podsOf,
  podSpecWith,
  remove,
  type Sessions
} from "#harness/generate/sessions/steps.ts"

const controllers = "replicationcontrollers"

/** The `topology.resources` of a run with these sessions. */
export const legacyResources = [controllers, "endpoints"]

const propagation = fc.constantFrom<Fields>(
  {},
  { propagationPolicy: "Background" },
  { propagationPolicy: "Foreground" }
)
const template = (app: string): Fields => ({ metadata: { labels: labelled(app) }, spec: podSpecWith() })

const controllerChange = fc.oneof(
  fc.nat(4).map((replicas) => [patch(controllers, "legacy", { spec: { replicas } }, { subresource: "scale" })]),
  fc.constantFrom(
    [podsOf("legacy"), remove("pods", nthPod(0))],
    [podsOf("legacy"), patch("pods", nthPod(0), { metadata: { labels: null } })],
    [createPod("legacy-orphan", podSpecWith(), { labels: labelled("legacy") })],
    [patch(controllers, "legacy", { spec: { selector: labelled("legacy-2"), template: template("legacy-2") } })],
    [
      create("resourcequotas", named("legacy", { spec: { hard: { pods: "1" } } })),
      after(1_000, patch(controllers, "legacy", { spec: { replicas: 5 } })),
      after(1_000, remove("resourcequotas", "legacy"))
    ]
  )
)

const addresses = (...ips: ReadonlyArray<string>) =>
  fc.subarray(
    ips.map((ip) => ({ ip })),
    { minLength: 1 }
  )
const subset = (name: string, port: number) =>
  fc.record(
    {
      addresses: addresses("192.0.2.1", "192.0.2.2", "2001:db8::1"),
      notReadyAddresses: addresses("192.0.2.3", "2001:db8::3"),
      ports: fc.constant([{ name, port }])
    },
    { requiredKeys: ["addresses", "ports"], noNullPrototype: true }
  )
const subsets = fc.oneof(fc.tuple(subset("sql", 5432)), fc.tuple(subset("sql", 5433), subset("admin", 8080)))
const createEndpoints = subsets.map((given) => create("endpoints", named("external", { subsets: given })))
const createService = create("services", named("external", { spec: { ports: [{ name: "sql", port: 5432 }] } }))

const endpointsChange = fc.oneof(
  subsets.map((given) => [patch("endpoints", "external", { subsets: given })]),
  fc.tuple(propagation, createEndpoints).map(([options, again]) => [remove("endpoints", "external", options), again]),
  fc
    .boolean()
    .map((isSkipped) => [
      patch("endpoints", "external", { metadata: { labels: { [skipMirrorLabel]: `${isSkipped}` } } })
    ]),
  fc.constantFrom(
    [remove("services", "external")],
    [createService],
    [remove("endpointslices", "kubernetes")],
    [remove("endpoints", "external")]
  )
)

const several = { minLength: 3, maxLength: 6 }

export const legacySessions: Sessions = {
  "open.replicationController": () =>
    fc
      .tuple(fc.constantFrom(0, 3), fc.array(controllerChange, several), fc.option(propagation, { freq: 2 }))
      .chain(([minReadySeconds, changes, deletion]) =>
        inStages(
          [
            create(
              controllers,
              named("legacy", { spec: { replicas: 2, minReadySeconds, template: template("legacy") } })
            )
          ],
          ...changes,
          deletion === null ? [] : [remove(controllers, "legacy", deletion)]
        )
      ),
  "open.mirroredEndpoints": () =>
    fc
      .tuple(createEndpoints, fc.array(endpointsChange, several))
      .chain(([first, changes]) => inStages([first, createService], ...changes))
}
