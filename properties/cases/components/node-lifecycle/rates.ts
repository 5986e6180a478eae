/** The cases about which Nodes form a zone, and when a zone gets no taints. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { excludeDisruptionLabel } from "#model/limits/controllers/node-lifecycle.ts"
import { zoneLabel } from "#model/objects/taints.ts"
import { after, type Fields, remove, type Steps } from "#harness/generate/sessions/steps.ts"
import { caseId, type Situation } from "#properties/cases/case.ts"
import {
  inOwnZone,
  node,
  one,
  silent,
  unknown,
  unreachable
} from "#properties/cases/components/node-lifecycle/steps.ts"
import { counted, createNode, later, own, ownWorker, patchStatus, range, relabel } from "#properties/cases/objects.ts"
import { atLeast, type Counts, never, sometime, throughout } from "#properties/cases/outcomes.ts"

const regionLabel = "topology.kubernetes.io/region"
const older = (part: string): string => `failure-domain.beta.kubernetes.io/${part}`

const sickNames = (count: number): ReadonlyArray<string> => range(count).map((index) => own(`sick-${index}`))
const reports = (name: string, status: string, second: number): SessionStep =>
  patchStatus("nodes", name, {
    conditions: [{ type: "Ready", status, lastHeartbeatTime: `2000-01-01T00:00:0${second}Z` }]
  })
const fails = (name: string): SessionStep => reports(name, "False", 0)
/** A Node without conditions is not Ready, and needs no taint. So the zone has its rate before a Node needs one. */
const sickNodes = (count: number, labels: Fields = {}): Steps =>
  sickNames(count).map((name) => createNode(name, { labels: { [zoneLabel]: caseId, ...labels } }))
const failures = (count: number): Steps => later(15_000, sickNames(count).map(fails))

const evicting = (count: number): Counts => counted("nodes", count, { spec: { taints: [{ effect: "NoExecute" }] } })
const getNoTaint = { timeline: never(atLeast(evicting(1))), ends: unknown(3) }
const getTaints = (count: number): Pick<Situation, "ends" | "timeline"> => ({
  timeline: sometime(evicting(count), { until_ms: 45_000 }),
  ends: evicting(count)
})

const zone = (name: string, given: Steps, outcome: Partial<Situation>): Situation => ({
  name,
  checks: ["node.no-execute.rate/partial"],
  workers: one,
  given,
  when: failures(3),
  ...outcome
})
const stopped = [...sickNodes(3), ...failures(3)]

export const rates: ReadonlyArray<Situation> = [
  zone(
    "Three Nodes of another region are no part of a zone with the same name",
    sickNodes(3, { [regionLabel]: "other" }),
    getTaints(3)
  ),
  zone(
    "Three Nodes of another zone are no part of a zone in the same region",
    [
      relabel("nodes", node, { [regionLabel]: caseId }),
      ...sickNodes(3, { [regionLabel]: caseId, [zoneLabel]: own("other") })
    ],
    getTaints(3)
  ),
  zone(
    "The older label puts three Nodes into the zone of a ready one",
    sickNodes(3, { [zoneLabel]: own("other"), [older("zone")]: caseId }),
    getNoTaint
  ),
  zone("Half of a zone's six Nodes are not ready, and are tainted", sickNodes(3), {
    workers: ["a", "b", "c"].map((name) => ownWorker(name)),
    ...getTaints(3)
  }),
  // The pause lets the zone gain a token at its normal rate.
  zone("Exactly 55 % of a zone's 20 Nodes are not ready, and none is tainted", later(15_000, sickNodes(11)), {
    workers: range(9).map((index) => ownWorker(String(index))),
    when: failures(11),
    isAlone: true,
    ...getNoTaint,
    ends: unknown(11)
  }),
  zone("Most of a zone of exactly 50 Nodes is not ready, and none is tainted", sickNodes(49), {
    when: failures(1),
    isAlone: true,
    lasts_ms: 120_000,
    ...getNoTaint,
    ends: unknown(49)
  }),
  zone("Two of a zone's three Nodes are not ready, and are tainted", sickNodes(2), {
    when: failures(2),
    ...getTaints(2)
  }),
  zone("Two Nodes of a zone that gets no taints are deleted, and the third is tainted", stopped, {
    when: later(
      10_000,
      sickNames(2).map((name) => remove("nodes", name))
    ),
    ...getTaints(1)
  }),
  zone("Three Nodes leave a zone that gets no taints, and are tainted in their new one", stopped, {
    when: later(
      10_000,
      sickNames(3).map((name) => relabel("nodes", name, { [zoneLabel]: own("new") }))
    ),
    ...getTaints(3)
  }),
  zone(
    "Three Nodes are no part of a zone with the same name in a second region",
    [relabel("nodes", node, { [regionLabel]: caseId }), ...sickNodes(3, { [regionLabel]: own("other") })],
    getTaints(3)
  ),
  zone(
    "A Node leaves a zone that gets no taints, and is tainted in a zone that exists already",
    [...sickNodes(4), ...failures(4)],
    {
      workers: [...one, ownWorker("b", { zone: own("other") })],
      when: [after(10_000, relabel("nodes", own("sick-0"), { [zoneLabel]: own("other") }))],
      ...getTaints(1)
    }
  ),
  zone("The Nodes of a zone that gets no taints recover, and one fails again and is tainted", stopped, {
    when: [
      ...later(
        10_000,
        sickNames(3).map((name) => reports(name, "True", 1))
      ),
      after(12_000, reports(own("sick-0"), "False", 2))
    ],
    timeline: sometime(evicting(1), { until_ms: 45_000 }),
    ends: unknown(3)
  }),
  zone(
    "The last Ready Node of a zone that gets no taints fails, and all are tainted",
    [inOwnZone(node), reports(node, "True", 1), ...stopped],
    {
      workers: [],
      when: [after(10_000, reports(node, "False", 2))],
      timeline: sometime(atLeast(evicting(1)), { until_ms: 25_000 }),
      ends: evicting(4)
    }
  ),
  {
    name: "A Node fails in a zone whose six others have their taints, and does not wait for them",
    checks: ["node.no-execute.rate/normal"],
    given: [...sickNodes(6), ...failures(6)],
    when: [after(80_000, inOwnZone(node)), fails(node)],
    timeline: sometime(evicting(7), { until_ms: 25_000 }),
    ends: evicting(7)
  },
  {
    name: "The only Ready Node is excluded from the disruption checks, so a Node of another zone gets no taint",
    checks: ["node.no-execute.rate/excluded", "node.no-execute.rate/outage"],
    cluster: { workers: [] },
    workers: [ownWorker("a", { zone: own("other") })],
    isAlone: true,
    given: [relabel("nodes", node, { [excludeDisruptionLabel]: "" }), ...sickNodes(1)],
    when: failures(1),
    ...getNoTaint,
    ends: unknown()
  },
  {
    name: "An outage of all Nodes removes a taint, and its end begins the grace period again",
    checks: ["node.no-execute.rate/outage", "node.no-execute.rate/recovery"],
    cluster: { workers: [] },
    workers: one,
    isAlone: true,
    given: [inOwnZone(own("b")), fails(own("b"))],
    when: [after(85_000, reports(own("b"), "False", 1))],
    faults: [silent("a", 116_000, -81_000)],
    timeline: [
      ...sometime(evicting(1), { from_ms: -85_000, until_ms: -55_000 }),
      ...throughout(evicting(0), { until_ms: 34_000 }),
      ...never(unknown(), { from_ms: 60_000, until_ms: 80_000 })
    ],
    lasts_ms: 100_000,
    ends: [...unknown(), ...unreachable()]
  }
]
