/** The names of faults, and the modes that inject each. The site's scenario-format.html has this table. */
import type { FaultName } from "#model/events/assumptions.ts"

/** Each place where faults are named: its command, and why it lacks a fault of the cluster or of a program. */
export const places = {
  assumption: {
    command: "check --properties FILE",
    lacksClusterFault: undefined,
    lacksProgramFault: "it is aimed at a program under test, and your properties' runs have none"
  },
  manifests: {
    command: "check -f FILE",
    lacksClusterFault: "it stands for no one fault, and only states an assumption of your own properties",
    lacksProgramFault: "it is aimed at a program under test, and this mode runs none"
  },
  snapshot: {
    command: "check -f SNAPSHOT",
    lacksClusterFault: "a snapshot is checked only under outages of its nodes, control plane and registry",
    lacksProgramFault: "it is aimed at a program under test, and this mode runs none"
  },
  controller: {
    command: "check -f FILE -- COMMAND",
    lacksClusterFault: "a trial disturbs only the controller, its API server and the nodes of its pods",
    lacksProgramFault: undefined
  },
  session: {
    command: "serve",
    lacksClusterFault: "a session's random faults are aimed at its clients; `plimsoll fault` disturbs the cluster",
    lacksProgramFault: "a session has one replica on the real clock, and no steps or other servers"
  },
  "model-check": {
    command: "model-check -f FILE",
    lacksClusterFault: "the exhaustive search only loses nodes; --crashes and --lag add crashes and stale caches",
    lacksProgramFault: "it is aimed at a program under test, and this mode runs none"
  }
} as const
export type Place = keyof typeof places

interface Row {
  readonly in: ReadonlyArray<Place>
  /** A wider name. A mode that lacks that one injects its parts instead. */
  readonly partOf?: FaultName
  /** The step of a scenario that injects it. */
  readonly step?: string
  /** Its name in a plimsoll.yaml of release 0.2.0. */
  readonly storedName?: string
}

const programs = ["controller", "session"] as const
const simulated = ["assumption", "manifests"] as const
const outages = [...simulated, "snapshot"] as const

/** A seed chooses among the faults in this order. */
const rows = {
  refuse: { in: programs, partOf: "failed-request" },
  "lose-answer": { in: programs, partOf: "failed-request" },
  "stale-write": { in: programs, partOf: "stale-cache" },
  namesake: { in: programs },
  "hold-watch": { in: programs, partOf: "stale-cache" },
  "expire-watch": { in: programs, partOf: "stale-cache" },
  "merge-steps": { in: programs, partOf: "stale-cache" },
  crash: { in: [...simulated, ...programs] },
  downtime: { in: programs, partOf: "crash" },
  "stale-restart": { in: programs, partOf: "crash" },
  "lose-lease": { in: programs, partOf: "pause" },
  "restart-api-server": { in: programs, partOf: "crash" },
  "lose-node": { in: [...outages, ...programs, "model-check"], step: "loseNode", storedName: "node" },
  "lose-zone": { in: outages, step: "loseZone", storedName: "zone" },
  partition: { in: outages, step: "partition" },
  "kill-containers": { in: [...outages, ...programs], step: "killContainers", storedName: "containers" },
  "control-plane": { in: outages, step: "loseControlPlane" },
  registry: { in: outages, step: "loseRegistry" },
  reboot: { in: simulated },
  shutdown: { in: simulated },
  pressure: { in: simulated },
  pause: { in: [...simulated, "controller"] },
  "stale-cache": { in: simulated },
  "failed-request": { in: simulated },
  "clock-jump": { in: simulated },
  other: { in: ["assumption"] },
  recreate: { in: ["controller"] },
  failover: { in: ["controller"], partOf: "crash" },
  takeover: { in: ["controller"], partOf: "crash" },
  "clock-skew": { in: ["controller"], partOf: "clock-jump" },
  "call-error": { in: ["controller"] },
  "call-lose-answer": { in: ["controller"] },
  "call-silence": { in: ["controller"] }
} as const satisfies Record<string, Row>

type Name = keyof typeof rows
/** The faults that a place injects under their own names. */
export type FaultIn<Where extends Place> = {
  [Key in Name]: Where extends (typeof rows)[Key]["in"][number] ? Key : never
}[Name]

export const allFaultNames = Object.keys(rows) as ReadonlyArray<Name>
export const rowOf = (name: Name): Row => rows[name]

/** The steps of scenarios that `plimsoll fault` takes. */
export const faultStepNames = [...allFaultNames.flatMap((name) => rowOf(name).step ?? []), "inject", "heal"]

/** The name of the fault that a word stands for, if any. */
export const faultNamed = (word: string): Name | undefined =>
  allFaultNames.find((name) => [name, rowOf(name).step, rowOf(name).storedName].includes(word))

export const faultsIn = <Where extends Place>(place: Where): ReadonlyArray<FaultIn<Where>> =>
  allFaultNames.filter((name) => rowOf(name).in.includes(place)) as Array<FaultIn<Where>>

/** What the place injects for a name: that fault, or else its parts. Empty if the place refuses the name. */
export const injectedFor = <Where extends Place>(name: Name, place: Where): ReadonlyArray<FaultIn<Where>> => {
  const isOwn = rowOf(name).in.includes(place)
  return faultsIn(place).filter((fault) => (isOwn ? fault : rowOf(fault).partOf) === name)
}

/** Why the place refuses the name, and what to use instead. */
export const whyNotInjected = (name: Name, place: Place): string => {
  const { in: others, partOf } = rowOf(name)
  const { lacksClusterFault, lacksProgramFault } = places[place]
  const reason = others.includes("assumption") ? lacksClusterFault : lacksProgramFault
  if (partOf !== undefined && injectedFor(partOf, place).length > 0) return `${reason}; use ${partOf}`
  return `${reason}. It works with ${others.map((other) => places[other].command).join(", or ")}`
}
