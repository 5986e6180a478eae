/** Says which of its needs an input does not meet, for a property or chart that was skipped. */
import { isSource, type Need, type Source, sources } from "#properties/framework/required-events.ts"

/** The values of `lacks` in JSON output. Programs match them, so they are frozen. */
const releasedLacks: Readonly<Partial<Record<Source, string>>> = {
  objects: "committed objects",
  times: "when each change came",
  versions: "each version of an object (watches have them)",
  clients: "what clients sent and heard",
  requests: "what was asked of API servers (audit logs)",
  users: "what users asked for",
  faults: "what was broken, and when",
  machines: "the life of machines, networks and disks",
  processes: "starts and ends of processes",
  runtimes: "what container runtimes do",
  raft: "raft and the members of etcd",
  servers: "what API servers do",
  elections: "who believes to lead",
  informers: "what informers saw",
  queues: "work queues",
  scheduler: "what schedulers do",
  controllers: "what controllers do",
  kubelets: "what kubelets do",
  storage: "what the network storage does",
  traffic: "where requests of clients go",
  proxies: "what kube-proxies do",
  cloud: "what the cloud does"
}

export interface Skip {
  /** The wording of release 0.1.0. */
  readonly lacks: string
  /** Why it was skipped, as a clause: "the input has no container runtime events". */
  readonly reason: string
}

/** Only these charts and properties can be checked; all others are skipped. */
export interface Restriction {
  readonly ids: ReadonlySet<string>
  readonly skip: Skip
}

export const simulatorOnly: Skip = {
  lacks: "Plimsoll's own run: it holds where code takes no time", reason: "valid only for simulated runs"
}
export const notForSessions: Skip = {
  lacks: "lines that tell of it", reason: "for recorded clusters; a session has equivalents that use more events"
}
export const endsEarly: Skip = {
  lacks: "lines that tell of it", reason: "without --all-properties, the run ended before the cluster was quiescent"
}
export const withoutElection: Skip = {
  lacks: "lines that tell of it", reason: "the run has no election of the cloud controller manager or the CSI driver"
}
export const endsInGap: Skip = { lacks: "lines that tell of it", reason: "the input ends in a gap, or under faults" }
export const needsHistory: Skip = { lacks: "lines that tell of it", reason: "a snapshot has no history" }

const order: ReadonlyArray<string> = Object.keys(sources)

/** Names one of the unmet needs: the one that an input is least likely to have. */
export const skipFor = (unmet: ReadonlyArray<Need>): Skip => {
  const [need] = unmet.toSorted((a, b) => order.indexOf(b) - order.indexOf(a))
  if (need === undefined) {
    return { lacks: "lines that tell of it", reason: "charts of objects or events that the input does not have" }
  }
  return isSource(need) ? { lacks: releasedLacks[need] ?? sources[need], reason: `the input has no ${sources[need]}` }
    : { lacks: `changes of ${need}`, reason: `the input does not have all ${need}` }
}

/** For a need that the input meets only in part. */
export const skipForIncomplete = (need: Need): Skip =>
  isSource(need) ? { ...skipFor([need]), reason: "the audit log does not show every deletion" } : skipFor([need])
