/** The cases of kube-proxy. A user writes their EndpointSlices, so that each field can take any value. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  create,
  type Fields,
  named,
  patch,
  remove,
  type Steps
} from "#properties/harness/engine/generators/sessions/steps.ts"
import type { Situation, Suite } from "#properties/harness/engine/suite/case.ts"
import { capacity } from "#properties/harness/engine/suite/input.ts"
import { change, relabel } from "#properties/harness/engine/suite/objects.ts"

const slices = "endpointslices"
const http = { name: "http", port: 80 }

const service = (spec: Fields = {}, labels: Fields = {}): SessionStep =>
  create("services", named("web", { spec: { ports: [http], ...spec } }, { labels }))

const endpoint = (host: number, conditions: Fields = { ready: true }, nodeName = "worker-1"): Fields => ({
  addresses: [`192.0.2.${host}`],
  conditions,
  nodeName
})
const slice = (endpoints: ReadonlyArray<Fields>, rest: Fields = {}, name = "web-1"): SessionStep => {
  const fields = { addressType: "IPv4", endpoints, ports: [{ name: "http", port: 8080 }], ...rest }
  return create(slices, named(name, fields, { labels: { "kubernetes.io/service-name": "web" } }))
}

const states: Readonly<Record<string, Fields>> = {
  ready: { ready: true, serving: true, terminating: false },
  "not ready": { ready: false, serving: false, terminating: false },
  "serving and terminating": { ready: false, serving: true, terminating: true },
  "terminating and not serving": { ready: false, serving: false, terminating: true },
  "without conditions": {}
}

const policies: Readonly<Record<string, Fields>> = {
  "A ClusterIP Service": {},
  "A Service with internalTrafficPolicy Local": { internalTrafficPolicy: "Local" },
  "A NodePort Service with externalTrafficPolicy Local": { type: "NodePort", externalTrafficPolicy: "Local" }
}

/** Each node sees one of the two endpoints as local. */
const endpoints: ReadonlyArray<Situation> = Object.entries(policies).flatMap(([subject, spec]) =>
  Object.entries(states).flatMap(([first, ofFirst], index, all) =>
    all.slice(index).map(([second, ofSecond]) => ({
      name: `${subject} has an endpoint that is ${first}, and on another node one that is ${second}`,
      given: [service(spec), slice([endpoint(1, ofFirst), endpoint(2, ofSecond, "worker-2")])]
    }))
  )
)

const two = [endpoint(1), endpoint(2, { ready: true }, "worker-2")]
const given = [service(), slice(two)]
const otherProxy = { "service.kubernetes.io/service-proxy-name": "other" }

const services: ReadonlyArray<Situation> = Object.entries<Steps>({
  "A Service has no slice": [service({ type: "NodePort" })],
  "A slice has no Service": [slice(two)],
  "A headless Service gets no rule": [service({ clusterIP: "None" }), slice(two)],
  "A Service of another proxy gets no rule": [service({}, otherProxy), slice(two)],
  "A Service has session affinity": [service({ sessionAffinity: "ClientIP" }), slice(two)],
  "A slice's port has another name than the Service's": [
    service(),
    slice(two, { ports: [{ name: "admin", port: 81 }] })
  ],
  "Each of two ports has its own number": [
    service({ ports: [http, { name: "last", port: 65_535 }] }),
    slice(two, {
      ports: [
        { name: "last", port: 1 },
        { name: "http", port: 8080 }
      ]
    })
  ],
  "Two slices list different endpoints": [...given, slice([endpoint(3)], {}, "web-2")],
  "Two slices list one endpoint": [...given, slice([endpoint(1)], {}, "web-2")],
  "A slice of IPv6 addresses is ignored": [
    ...given,
    slice([{ addresses: ["2001:db8::1"] }], { addressType: "IPv6" }, "web-2")
  ]
}).map(([name, steps]) => ({ name, given: steps }))

const setEndpoints = (...all: ReadonlyArray<Fields>): SessionStep => patch(slices, "web-1", { endpoints: all })

const watches: ReadonlyArray<Situation> = [
  { name: "A Service is added", given: [slice(two)], when: [service()] },
  { name: "A slice is added", given: [service()], when: [slice(two)] },
  {
    name: "A Service comes to this proxy",
    given: [service({}, otherProxy), slice(two)],
    when: [relabel("services", "web", null)]
  },
  ...Object.entries<Steps>({
    "A Service's port changes": [change("services", "web", { ports: [{ ...http, port: 81 }] })],
    "A Service gets a node port": [change("services", "web", { type: "NodePort" })],
    "A Service's internalTrafficPolicy changes": [change("services", "web", { internalTrafficPolicy: "Local" })],
    "A Service goes to another proxy": [relabel("services", "web", otherProxy)],
    "A Service is deleted": [remove("services", "web")],
    "A Service is replaced by a namesake": [remove("services", "web"), service()],
    "An endpoint is added": [setEndpoints(...two, endpoint(3))],
    "An endpoint is removed": [setEndpoints(endpoint(1))],
    "An endpoint stops being ready": [setEndpoints(endpoint(1, { ready: false }), two[1]!)],
    "A slice's port changes": [patch(slices, "web-1", { ports: [{ name: "http", port: 8081 }] })],
    "A slice is deleted": [remove(slices, "web-1")],
    "A slice is replaced by a namesake": [remove(slices, "web-1"), slice([endpoint(3)])]
  }).map(([name, when]) => ({ name, given, when }))
]

const process = "kube-proxy/worker-1"
const restarts: ReadonlyArray<Situation> = watches.map((situation) => ({
  ...situation,
  name: `${situation.name} while the process is down`,
  faults: [{ type: "process.crash", process, at_ms: -500, restart_ms: 2_000 }]
}))

export const kubeProxySuite: Suite = {
  component: "kube-proxy",
  prefix: "proxy",
  process,
  subject: "services",
  settle_ms: 4_000,
  cluster: { disabled: [], workers: ["worker-1", "worker-2"].map((name) => ({ name, zone: "zone-a", capacity })) },
  groups: { endpoints, services, watches, restarts }
}
