/**
 * The properties of etcd members that are real processes. Their logs and votes cannot be observed, so their state and
 * their progress are judged by what they answer.
 */
import type { Line } from "#model/events.ts"
import { restartDelay_ms_max } from "#model/limits/hardware.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import { changeOf, revisionEvents } from "#properties/kubernetes/etcd/history.ts"
import { elects_ms } from "#properties/kubernetes/etcd/latency.ts"
import { slack_ms, slow } from "#properties/framework/history/bounds.ts"
import {
  about,
  always,
  eventually,
  leadsTo,
  type Obligation,
  type Property,
  satisfied
} from "#properties/framework/property.ts"

/** The properties of the simulated etcd that need only its API, and the roles in its status. */
const observableIds: ReadonlySet<string> = new Set([
  "etcd.revision-increments",
  "etcd.revision-atomic",
  "etcd.acknowledged-write-durable",
  "etcd.watch-ordered",
  "etcd.watch-complete",
  "etcd.progress-notification-ordered",
  "etcd.watches-caught-up",
  "etcd.uncommitted-write-times-out",
  "etcd.read-answered-promptly",
  "etcd.dead-leader-replaced",
  "etcd.majority-elects-leader",
  "etcd.connected-majority-keeps-leader"
])

type Listed = Extract<Line["event"], { readonly type: "member.listed" }>

interface Version {
  readonly revision: number
  /** Undefined if the revision deleted the key. */
  readonly data: string | undefined
}

const dataOf = (object: unknown): string => JSON.stringify((object as { readonly data?: object }).data)

const describe = (version: Version | undefined): string =>
  version?.data === undefined ? "nothing" : `${version.data} of revision ${version.revision}`

/** Every committed version of every key. */
class Versions {
  readonly #byKey = new Map<string, Array<Version>>()

  onEvent({ event }: Line): void {
    if (event.type !== "object.created" && event.type !== "object.updated" && event.type !== "object.deleted") return
    const data = event.type === "object.deleted" ? undefined : dataOf(event.object)
    const versions = this.#byKey.get(event.key) ?? []
    this.#byKey.set(event.key, versions)
    versions.push({ revision: event.revision, data })
  }

  /** Describes the first key in which the list differs from the committed state at its revision. */
  differenceOf({ keys, revision }: Listed): string | undefined {
    const listed = new Map(keys.map(({ data, key, modRevision }) => [key, { revision: modRevision, data }]))
    for (const key of new Set([...this.#byKey.keys(), ...listed.keys()])) {
      const committed = describe(this.#byKey.get(key)?.findLast((version) => version.revision <= revision))
      const found = describe(listed.get(key))
      if (found !== committed) return `${found} in ${key} at revision ${revision}; expected ${committed}`
    }
    return undefined
  }
}

const membersOf = (count: number): ReadonlyArray<string> => Array.from({ length: count }, (_, index) => `etcd/${index}`)

const anyMember = "etcd"

/** A restart, and an election after several split votes. */
const commits_ms = restartDelay_ms_max + slow(elects_ms) + slack_ms

export const externalEtcd: ReadonlyArray<Property> = [
  always(
    "etcd.member-state-committed",
    "at each revision, an etcd member has exactly the keys and values that were committed, also after a restart",
    [11],
    () => {
      const versions = new Versions()
      return (line) => {
        versions.onEvent(line)
        if (line.event.type !== "member.listed") return undefined
        const difference = versions.differenceOf(line.event)
        return difference === undefined ? satisfied : `${line.actor} has ${difference}`
      }
    },
    ["object.", "member.listed"]
  ),

  // Each write of the rig has other data.
  always(
    "etcd.write-committed-once",
    "etcd commits a client's write at most once, also across restarts",
    [11],
    () => {
      const revisions = new Map<string, number>()
      return ({ event }) => {
        if (event.type !== "object.created" && event.type !== "object.updated") return undefined
        const write = `${dataOf(event.object)} in ${event.key}`
        const earlier = revisions.get(write)
        revisions.set(write, event.revision)
        return earlier === undefined ? satisfied : `revisions ${earlier} and ${event.revision} both wrote ${write}`
      }
    },
    ["object.created", "object.updated"]
  ),

  // A client resumes after the revision of a notification (client/v3/watch.go, serveSubstream).
  always(
    "etcd.progress-notification-resumable",
    "an etcd progress notification does not take a watch back before its start, or before an event that it has sent",
    [8],
    () => {
      const reached = new ByActor<number>()
      return ({ actor, entity, event }) => {
        if (event.type === "etcdWatch.opened") reached.set(actor, entity, event.startRevision - 1)
        else if (event.type === "etcdWatch.sent") reached.set(actor, entity, event.revision)
        if (event.type !== "etcdWatch.progressed") return undefined
        const revision = reached.get(actor, entity) ?? 0
        if (event.revision >= revision) return satisfied
        return `${actor} watch ${entity} reported progress to ${event.revision}; expected at least ${revision}`
      }
    },
    ["etcdWatch."]
  ),

  // While a fault lasts, a sound member may be cut off from a leader that the third member still follows. That member
  // then grants it no vote (etcd-io/raft raft.go, Step: inLease).
  leadsTo(
    "etcd.majority-commits-writes",
    "etcd eventually commits a client's write while a majority has no fault, and on every member once none has",
    [12],
    () => {
      let members: ReadonlyArray<string> = []
      const owing = new Map<string, Obligation>()
      return {
        line: ({ actor, at_ms, event, seq }) => {
          if (event.type === "run.started") members = membersOf(event.etcds)
          if (event.type === "member.probed") for (const entity of [actor, anyMember]) owing.delete(entity)
          if (event.type !== "phase.began" || event.phase === "safety") return 0
          for (const entity of event.frozen.length === 0 ? members : [anyMember]) {
            owing.set(entity, { objects: [], entity, since_ms: at_ms, within_ms: commits_ms, seq })
          }
          return owing.size
        },
        open: () => [...owing.values()]
      }
    },
    ["run.started", "phase.began", "member.probed"],
    { inCore: true, within: commits_ms }
  ),

  eventually(
    "etcd.members-serve-latest",
    "at quiescence every etcd member serves the latest committed revision",
    [12],
    () => {
      let members: ReadonlyArray<string> = []
      let latest = 1
      const served = new Map<string, number>()
      return {
        line: (line) => {
          const { actor, event } = line
          latest = changeOf(line)?.revision ?? latest
          if (event.type === "run.started") members = membersOf(event.etcds)
          else if (event.type === "member.listed") served.set(actor, event.revision)
          else if (event.type === "process.started") served.delete(event.process)
        },
        holds: () => {
          const behind = members.find((member) => served.get(member) !== latest)
          if (behind === undefined) return members.length
          return about([], `${behind} serves revision ${served.get(behind) ?? "none"}; expected ${latest}`)
        }
      }
    },
    [...revisionEvents, "run.started", "process.started", "member.listed"]
  )
]

/** False for a property of etcd that reads what only a simulated member journals, such as its log. */
export const isObservable = (property: Property): boolean =>
  !property.id.startsWith("etcd.") || observableIds.has(property.id) || externalEtcd.includes(property)
