/**
 * What a run may be about. Users of one cluster do not do everything at once, and what is wrong with one controller
 * shows when the same few objects of its kind are made, changed and deleted over and over. So in more than half of the
 * runs one subject has its features, its objects from the beginning and most of what users do, and who acts on them
 * sees them late; the other subjects are left out.
 */
import * as fc from "fast-check"
import { type Resource, resources } from "#model/kinds.ts"
import { type Subject, subjectNames } from "#properties/harness/generators/focus-area-names.ts"

interface About {
  /** What users do mostly. */
  readonly operations: RegExp
  /** What else it needs. */
  readonly features: RegExp
  /** What those who act on it watch: mostly of these something is seen late. */
  readonly resources: ReadonlyArray<Resource>
  /** What is wrong is not what they see, but what others left undone: it shows only where little else is wrong. */
  readonly seesWell?: true
  /** How many of its runs are long, if what is wrong takes its time. */
  readonly longRuns?: number
}
const subjects = {
  services: {
    operations: /^(service|slice|traffic)\./, features: /^(run:services|operation:replicaSet\.create)$/,
    resources: ["services", "endpointslices", "pods"]
  },
  jobs: { operations: /^job\./, features: /^program:job$/, resources: ["jobs", "pods", "pods"] },
  deployments: { operations: /^deployment\./, features: /^$/, resources: ["deployments", "replicasets"] },
  budgets: {
    operations: /^(budget\.|pod\.evict$|node\.drain$)/, features: /^operation:replicaSet\.create$/,
    resources: ["poddisruptionbudgets", "pods"]
  },
  quotas: {
    operations: /^(quota|range)\./, features: /^operation:replicaSet\.create$/, resources: ["resourcequotas", "pods"]
  },
  owners: {
    operations: /^(dependent\.|replicaSet\.(create|replace|delete)$)/, features: /^$/,
    resources: ["replicasets", "serviceaccounts", "pods"]
  },
  namespaces: {
    operations: /^(namespace|account)\./, features: /^$/, resources: ["namespaces", "serviceaccounts", "pods"]
  },
  /** Pods push each other out, and go while room is made for them. */
  room: {
    operations: /^pod\.(create|recreate|delete)$/, features: /^(run:scarcity|spec:(priorities|requests))$/,
    resources: ["pods"]
  },
  probes: {
    operations: /^pod\.create$/, features: /^(spec:probes|program:server)$/, resources: ["pods"]
  },
  /** Load balancers come and go, while the cloud and who asks it have troubles of their own. */
  balancers: {
    operations: /^service\.(create|change|delete)$/,
    features: /^(run:(cloud|services)|scenario:closedCloud|fault:cloud\.trouble|operation:replicaSet\.create)$/,
    resources: ["services", "nodes"]
  },
  /** What machines run by themselves, and whom their kubelets end for it. */
  manifests: {
    operations: /^manifest\./, features: /^(spec:requests|operation:replicaSet\.create)$/, resources: ["pods", "nodes"]
  },
  volumes: {
    operations: /^(claim|writer|volumes)\./, features: /^run:storage$/,
    resources: ["persistentvolumeclaims", "persistentvolumes", "volumeattachments", "pods", "pods"], longRuns: 0.5
  },
  nodes: {
    operations: /^node\.(create|delete|recreate|taint|label|drain)$/,
    features: /^(scenario:lostNode|spec:selectors)$/,
    resources: ["nodes", "leases", "pods"]
  },
  /** Nodes go silent with pods on them. */
  outages: {
    operations: /^(replicaSet\.create|pod\.(create|delete))$/, features: /^(scenario:lostNode|run:cutOff)$/,
    resources: ["nodes", "leases", "pods"], seesWell: true
  },
  /** Pods have to leave nodes, come back under their names, and may stay after all. */
  evictions: {
    operations: /^(node\.taint|pod\.(create|recreate)|replicaSet\.create)$/,
    features: /^(scenario:(lostNode|flapping)|spec:(tolerations|nodeNames))$/,
    resources: ["nodes", "pods"], seesWell: true
  },
  /** Pods end while the runtime that has to end them is slow, or away. */
  endings: {
    operations: /^(replicaSet\.create|pod\.(create|delete))$/, features: /^(fault:runtime\.slow|spec:graces)$/,
    resources: ["pods"], seesWell: true
  },
  /** Members of etcd lose each other, and elect anew. */
  elections: {
    operations: /^(replicaSet\.(create|scale)|pod\.create)$/,
    features: /^(scenario:(elections|isolatedMember|splitAndRestart)|run:(halfDone|cutOff))$/,
    resources: ["pods"], seesWell: true
  }
} as const satisfies Readonly<Record<Subject, About>>
export { type Subject, subjectNames }
/** What else is everybody's: pods, sets, nodes. */
const kinds = "service|slice|traffic|job|deployment|budget|dependent|namespace|account|quota|range|claim|writer|" +
  "volumes|manifest"
const particular = new RegExp(`^(run:(services|storage)$|operation:(${kinds})\\.)`)

/** Where more controllers act on each other there is more to go wrong. ASSUMED; together two in three runs. */
const likelihoods: Readonly<Partial<Record<Subject, number>>> =
  { services: 0.16, jobs: 0.16, room: 0.16, budgets: 0.12 }
export const likelihoodOf = (subject: Subject): number => likelihoods[subject] ?? 0.05
/** The feature that says so. */
export const about = (subject: Subject): string => `about:${subject}`
/** Weights of runs that are all about that. */
export const onlyAbout = (subject: Subject): ReadonlyMap<string, number> =>
  new Map(subjectNames.map((one) => [about(one), one === subject ? 1 : 0]))
const subjectOf = (on: ReadonlySet<string>): Subject | undefined =>
  subjectNames.find((subject) => on.has(about(subject)))

/** Nearly everybody watches pods and nodes. */
export const watchedIn = (on: ReadonlySet<string>): fc.Arbitrary<Resource> => {
  const subject = subjectOf(on)
  return subject === undefined ? fc.oneof(fc.constantFrom("pods", "pods", "nodes"), fc.constantFrom(...resources))
    : fc.constantFrom(...subjects[subject].resources)
}

const isOwn = (subject: Subject, kind: string): boolean => subjects[subject].operations.test(kind)

const often = 0.95 // ASSUMED: a subject without one of its features is another one.
/** Controllers are wrong mostly about what they see late, and what comes then; other trouble is not to drown that. */
const surprises: ReadonlyMap<string, number> = new Map([
  ["scenario:heldBack", 0.8], ["scenario:overlooked", 0.4], ["run:answers", 0.8], ["run:blindSpots", 0.8]
])
const trouble = ({ longRuns, seesWell }: About, feature: string): number | undefined =>
  (feature === "run:longRun" ? longRuns : seesWell === true ? undefined : surprises.get(feature))
    ?? (feature.startsWith("scenario:") ? 0.15 : undefined) // ASSUMED
/** What it needs beside its operations. */
export const isFeatureOf = (subject: Subject, feature: string): boolean => subjects[subject].features.test(feature)
/** How likely the feature is in a run about that; undefined: as ever. */
export const likelihoodIn = (subject: Subject, feature: string): number | undefined =>
  isFeatureOf(subject, feature) || isOwn(subject, feature.replace("operation:", "")) ? often
    : particular.test(feature) ? 0 : trouble(subjects[subject], feature)

interface Weighted {
  readonly kind: string
  readonly weight: number
}
const share = 2 // ASSUMED
/** Those of the run's subject weigh twice as much as all others together, if they do not anyway. */
export const inProportion = <K extends Weighted>(
  kinds: ReadonlyArray<K>, on: ReadonlySet<string>
): ReadonlyArray<K> => {
  const subject = subjectOf(on)
  if (subject === undefined) return kinds
  const sum = (some: ReadonlyArray<K>): number => some.reduce((all, { weight }) => all + weight, 0)
  const own = sum(kinds.filter(({ kind }) => isOwn(subject, kind)))
  const factor = own === 0 ? 1 : Math.max(1, share * (sum(kinds) - own) / own)
  return kinds.map((one) => isOwn(subject, one.kind) ? { ...one, weight: Math.round(one.weight * factor) } : one)
}
/** What a run about that begins with. */
export const isBeginning = (kind: string, on: ReadonlySet<string>): boolean => {
  const subject = subjectOf(on)
  return subject !== undefined && isOwn(subject, kind) && /\.(create|fill)$/.test(kind)
}
