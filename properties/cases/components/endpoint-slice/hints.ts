/** The cases of a Service's trafficDistribution. Its two pods are in different zones. */
import { zoneLabel } from "#model/objects/taints.ts"
import { type Fields, podSpecWith, type Steps } from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import { listed, pod, podWithAddress, service } from "#properties/cases/components/endpoint-slice/services.ts"
import { change, createNode, gated, own, setReady } from "#properties/cases/objects.ts"
import type { Counts } from "#properties/cases/outcomes.ts"
import { topologyHintsAnnotation, topologyModeAnnotation } from "#model/objects/service/rules.ts"
import { checking } from "#properties/cases/requirements.ts"

const placed = [
  pod("web-0", podSpecWith({ nodeName: "worker-1" })),
  pod("web-1", podSpecWith({ nodeName: "worker-2" }))
]
const preferring = (trafficDistribution: string): Steps => [service({ trafficDistribution }), ...placed]
const prefer = (trafficDistribution: string | null): Steps => [change("services", "web", { trafficDistribution })]

const only = (name: string): Fields => ({ $only: [{ name }] })
const hinted = (hasNodeHints: boolean): Counts =>
  Object.entries({ "worker-1": "zone-a", "worker-2": "zone-b" }).flatMap(([nodeName, zone]) =>
    listed(1, { nodeName, hints: { forZones: only(zone), forNodes: hasNodeHints ? only(nodeName) : null } })
  )
const forZones = hinted(false)
const forNodes = hinted(true)

const withoutZone = (trafficDistribution: string): Steps => [
  createNode(own("node"), { labels: { [zoneLabel]: undefined } }),
  service({ trafficDistribution, publishNotReadyAddresses: true }),
  ...podWithAddress("web-0", own("node"), "192.0.2.1")
]

const annotated = (annotations: Fields): Steps => [
  service({ trafficDistribution: "PreferSameZone" }, { annotations }),
  placed[0]!
]
const hintOfFirst = listed(1, { hints: { forZones: only("zone-a") } })

export const hints: ReadonlyArray<Situation> = [
  ...checking(
    ["slice.hints/annotation", "slice.hints/few"],
    Object.entries({
      "topology-mode": topologyModeAnnotation,
      "topology-aware-hints": topologyHintsAnnotation
    }).flatMap(([says, key]) => [
      {
        name: `The annotation ${says} with the value Disabled leaves the hints of PreferSameZone`,
        given: annotated({ [key]: "Disabled" }),
        ends: hintOfFirst
      },
      {
        name: `The annotation ${says} with the value auto overrides PreferSameZone, and one endpoint gets no hint`,
        given: annotated({ [key]: "auto" }),
        ends: listed(1, { hints: null })
      }
    ])
  ),
  {
    name: "PreferSameZone gives each endpoint a hint for its zone",
    checks: ["slice.hints/zone"],
    given: preferring("PreferSameZone"),
    ends: forZones
  },
  {
    name: "PreferClose means PreferSameZone",
    checks: ["slice.hints/zone"],
    given: preferring("PreferClose"),
    ends: forZones
  },
  {
    name: "PreferSameNode gives hints for the node and the zone",
    checks: ["slice.hints/node"],
    given: preferring("PreferSameNode"),
    ends: forNodes
  },
  {
    name: "PreferSameZone gives no hint to an endpoint without a zone",
    checks: ["slice.hints/zone"],
    given: withoutZone("PreferSameZone"),
    ends: listed(1, { hints: null })
  },
  {
    name: "PreferSameNode gives only a hint for its node to an endpoint without a zone",
    checks: ["slice.hints/node"],
    given: withoutZone("PreferSameNode"),
    ends: listed(1, { hints: { forZones: null, forNodes: only(own("node")) } })
  },
  {
    name: "A Service gets a trafficDistribution",
    checks: ["slice.hints/zone"],
    given: [service(), ...placed],
    when: prefer("PreferSameZone"),
    ends: forZones
  },
  {
    name: "PreferSameNode becomes PreferSameZone",
    checks: ["slice.hints/node"],
    given: preferring("PreferSameNode"),
    when: prefer("PreferSameZone"),
    ends: forZones
  },
  {
    name: "PreferSameZone becomes PreferSameNode",
    checks: ["slice.hints/node"],
    given: preferring("PreferSameZone"),
    when: prefer("PreferSameNode"),
    ends: forNodes
  },
  {
    name: "A Service loses its trafficDistribution",
    checks: ["slice.hints/none"],
    given: preferring("PreferSameNode"),
    when: prefer(null),
    ends: listed(2, { hints: null })
  },
  {
    name: "An endpoint that becomes ready gets its hint",
    checks: ["slice.hints/zone"],
    given: [
      service({ trafficDistribution: "PreferSameZone" }),
      pod("web-0", gated(podSpecWith({ nodeName: "worker-2" })))
    ],
    when: [setReady("web-0", true)],
    ends: listed(1, { conditions: { ready: true }, hints: { forZones: only("zone-b") } })
  }
]
