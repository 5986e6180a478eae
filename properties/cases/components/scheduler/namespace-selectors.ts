/** The cases of affinity terms that select namespaces by their labels. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import { after, create, type Fields, named, remove, type Steps } from "#harness/generate/sessions/steps.ts"
import { caseId, type Situation } from "#properties/cases/case.ts"
import {
  boundPod,
  fits,
  inOtherNamespace,
  isBound,
  isRejected,
  newPod,
  schedulerProcess,
  setUp,
  waits
} from "#properties/cases/components/scheduler/layout.ts"
import { expression } from "#properties/cases/components/scheduler/node-filters.ts"
import { apartFrom, db, near, podTerm } from "#properties/cases/components/scheduler/pod-filters.ts"
import { type Obstacle, wokenBy } from "#properties/cases/components/scheduler/wake-ups.ts"
import { elsewhere, inNamespace, own, relabel } from "#properties/cases/objects.ts"
import { unlessDefect } from "#properties/cases/outcomes.ts"
import { expiredWatch } from "#properties/cases/watch-faults.ts"
import { checking } from "#properties/cases/requirements.ts"

const team = (name: string): Fields => ({ team: own(name) })
const ofTeam = (name: string): Fields => ({ namespaceSelector: { matchLabels: team(name) } })
const outsideTeam = (name: string): Fields => ({
  namespaceSelector: { matchExpressions: [expression("team", "NotIn", own(name))] }
})

/** The case's namespace is of the team "web". The other one is of the team "db", and has this pod. */
const withTeams = (pod: SessionStep): Steps => [
  relabel("namespaces", caseId, team("web")),
  ...inOtherNamespace(pod),
  relabel("namespaces", elsewhere, team("db"))
]
const withDb = withTeams(boundPod("db", db))
const withLoner = (scope: Fields): Steps =>
  withTeams(boundPod("loner", { labels: {}, spec: apartFrom(podTerm("web", scope)) }))

interface Term {
  readonly says: string
  readonly scope: Fields
  readonly finds: boolean
  readonly knownDefect?: string
}

const terms: ReadonlyArray<Term> = [
  { says: "the namespace of a pod on the node by its label", scope: ofTeam("db"), finds: true },
  { says: "only its own namespace by its label", scope: ofTeam("web"), finds: false },
  {
    says: "one namespace, and lists that of a pod on the node",
    scope: { ...ofTeam("web"), namespaces: [elsewhere] },
    finds: true
  },
  {
    says: "the namespace of a pod on the node, and lists another",
    scope: { ...ofTeam("db"), namespaces: [caseId] },
    finds: true
  },
  { says: "all namespaces but its own", scope: outsideTeam("web"), finds: true },
  {
    says: "all namespaces but that of the pod on the node",
    scope: outsideTeam("db"),
    finds: false,
    knownDefect: "excluded-namespace-selected"
  }
]

const casesOf = ({ finds, knownDefect, says, scope }: Term): ReadonlyArray<Situation> => {
  const term = podTerm("db", scope)
  const cases = checking(
    ["sched.filter.pods/namespaces"],
    [
      (finds ? fits : waits)(`if its affinity selects ${says}`, { others: withDb, spec: near(term) }),
      (finds ? waits : fits)(`if its anti-affinity selects ${says}`, { others: withDb, spec: apartFrom(term) })
    ]
  )
  return knownDefect === undefined
    ? cases
    : cases.map((one) => ({ ...one, ends: unlessDefect(knownDefect, one.ends!) }))
}

const obstacles: ReadonlyArray<Obstacle> = [
  {
    says: "a pod in a selected namespace",
    others: [...withTeams(boundPod("bystander")), boundPod("db", db)],
    spec: near(podTerm("db", ofTeam("db"))),
    remedies: { "that pod arrives": [inNamespace(elsewhere, boundPod("db", db))] },
    unnoticed: { "a namespace with such a pod gets the label": [relabel("namespaces", caseId, team("db"))] }
  },
  {
    says: "a rack without a pod of a selected namespace",
    others: withDb,
    spec: apartFrom(podTerm("db", ofTeam("db"))),
    remedies: { "that pod is deleted": [inNamespace(elsewhere, remove("pods", "db"))] },
    unnoticed: { "the namespace loses its label": [relabel("namespaces", elsewhere, { team: null })] }
  },
  {
    says: "a rack without a pod that avoids its namespace",
    others: withLoner(ofTeam("web")),
    remedies: { "that pod is deleted": [inNamespace(elsewhere, remove("pods", "loner"))] }
  }
]

const namespaceOf = (name: string): SessionStep => create("namespaces", named(elsewhere, {}, { labels: team(name) }))
const dbElsewhere = after(1_000, inNamespace(elsewhere, boundPod("db", db)))
const nearDb = after(15_000, newPod({ spec: near(podTerm("db", ofTeam("db"))) }))
const removal = remove("namespaces", elsewhere)
const removed_ms = 12_000
const cluster = { controllers: ["node-ipam-controller", "serviceaccount-controller", "namespace-controller"] }

const namesake: Situation = {
  name: "A namespace is replaced by a namesake that a future pod selects",
  cluster,
  given: setUp({ others: [namespaceOf("web")] }),
  when: [removal, after(removed_ms, namespaceOf("db")), dbElsewhere, nearDb],
  ends: isBound()
}

const changes: ReadonlyArray<Situation> = checking(
  ["sched.filter.pods/namespaces"],
  [
    {
      name: "A namespace that a future pod selects is added",
      given: setUp({}),
      when: [namespaceOf("db"), dbElsewhere, nearDb],
      ends: isBound()
    },
    {
      name: "A namespace that a future pod selects is deleted",
      cluster,
      given: setUp({ others: [namespaceOf("db"), boundPod("db", db)] }),
      when: [removal, nearDb],
      ends: isRejected()
    },
    namesake,
    {
      ...namesake,
      name: `${namesake.name}, and the watch expires`,
      faults: [expiredWatch(schedulerProcess, "namespaces", removed_ms + 2_000)]
    }
  ]
)

export const namespaceSelectors: ReadonlyArray<Situation> = [
  ...changes,
  ...terms.flatMap(casesOf),
  ...checking(
    ["sched.filter.pods/namespaces"],
    [
      fits("if a pod on the node avoids a namespace with another label", { others: withLoner(ofTeam("db")) }),
      fits("if a pod on the node avoids all namespaces but this pod's", { others: withLoner(outsideTeam("web")) })
    ]
  ),
  ...checking(
    ["sched.filter.pods/first", "sched.filter.pods/namespaces"],
    [
      fits("as the first of its group if its affinity selects its own namespace", {
        others: withDb,
        spec: near(podTerm("web", ofTeam("web")))
      }),
      waits("if its affinity selects its own labels, but not its namespace", {
        others: withDb,
        spec: near(podTerm("web", ofTeam("db")))
      })
    ]
  ),
  ...obstacles.flatMap((obstacle) => wokenBy({ ...obstacle, knownDefect: "no-wake-up-for-selected-namespace" }))
]
