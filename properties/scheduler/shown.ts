/**
 * The revision that a cycle names is the one up to which its scheduler has been shown pods. Cycles are judged as of
 * that revision, and what came after it excuses: one that is too old, or none at all, would excuse anything. 109.
 *
 * Stale is allowed here, false is not. Source: its cache follows its informer, pkg/scheduler/eventhandlers.go, v1.36.
 */
import type { Line } from "#model/events.ts"
import type { Pod } from "#model/objects/pod.ts"
import { requestsOf } from "#model/objects/requests.ts"
import { isOver } from "#model/pod/phase.ts"
import { committed, type History } from "#properties/history.ts"
import { kept, type Said } from "#properties/property.ts"
import { nodeOf } from "#properties/scheduler/fit.ts"
import { sameRecord } from "#properties/scheduler/snapshot.ts"

interface Picture {
  /** The last that its informer or a cycle named. */
  revision: number
  /** The node of each pod that it was shown as bound. */
  readonly bound: Map<string, string>
  /** Only what has changed since its last cycle is compared: in its picture, and from that move on in the world. */
  readonly changed: Set<string>
  next: number
}

const countsOn = (pod: Pod | undefined): string => pod === undefined || isOver(pod) ? "" : nodeOf(pod)

export const countsAsOfItsRevision = (history: History): (line: Line) => Said => {
  /** Who came to count on a node, or ceased to, in the order of revisions. */
  const moves: Array<{ readonly revision: number; readonly uid: string }> = []
  const pictures = new Map<string, Picture>()
  const of = (actor: string): Picture => {
    if (!pictures.has(actor)) pictures.set(actor, { revision: 0, bound: new Map(), changed: new Set(), next: 0 })
    return pictures.get(actor)!
  }
  const untrue = (picture: Picture, uid: string, revision: number): string | undefined => {
    if (revision < picture.revision) return `it had come to ${picture.revision}`
    picture.revision = revision
    const { pods } = history.at(revision)
    if (pods.get(uid) === undefined) return `there is no pod ${uid} then`
    const { bound, changed } = picture
    while (picture.next < moves.length && moves[picture.next]!.revision <= revision) {
      changed.add(moves[picture.next++]!.uid)
    }
    for (const other of changed) {
      const [said, was] = [bound.get(other) ?? "", countsOn(pods.get(other))]
      if (said !== was) return `it counts ${other} on ${said || "no node"}, which is on ${was || "none"} then`
    }
    changed.clear()
    return undefined
  }
  const counted = ({ actor, entity, event }: Line): string | undefined => {
    const { bound, changed } = of(actor)
    changed.add(entity)
    if (event.type === "schedulerCache.removed") bound.delete(entity)
    if (event.type === "schedulerCache.confirmed" || event.type === "schedulerCache.corrected") {
      bound.set(entity, event.node)
    } else if (event.type !== "schedulerCache.assumed") return undefined
    const pod = history.now.pods.known(entity)
    return pod === undefined || sameRecord(requestsOf(pod.spec), event.requests) ? undefined
      : `${actor} counts ${JSON.stringify(event.requests)} for ${pod.metadata.name}, which asks for something else`
  }
  return (line) => {
    const { actor, entity, event } = line
    switch (event.type) {
      case "process.crashed":
      case "process.stopped":
        return void pictures.delete(event.process)
      case "reflector.listed":
      case "reflector.reported": {
        if (!actor.startsWith("scheduler/") || entity.split("?")[0] !== "pods") return undefined
        const picture = of(actor)
        const { revision } = picture
        picture.revision = event.resourceVersion
        return revision <= event.resourceVersion ? undefined
          : `${actor} spoke of pods at revision ${revision}; its informer has come to ${event.resourceVersion}`
      }
      case "scheduling.began": {
        const why = untrue(of(actor), event.uid, event.revision)
        return why === undefined ? kept : `${actor} begins a cycle at revision ${event.revision}: ${why}`
      }
      default: {
        const change = committed(line, "pods")
        if (change === undefined) return counted(line)
        if (change.type !== "object.updated" || countsOn(change.previous) !== countsOn(change.object)) {
          moves.push({ revision: change.revision, uid: entity })
        }
        return undefined
      }
    }
  }
}
