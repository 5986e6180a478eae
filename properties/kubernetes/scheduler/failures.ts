/**
 * A reported failure exempts a scheduler: a failed preemption need not have deleted its victims, and a binding with an
 * unknown outcome may overfill a node. So each failure is compared with the client's events during that operation.
 *
 * Source: prepareCandidateAsync in framework/preemption/executor.go, v1.36: NotFound for a victim counts as success.
 */
import type { EventOf, Line } from "#model/events.ts"
import { keyOf } from "#model/kinds.ts"
import { ByActor } from "#properties/framework/by-actor.ts"
import type { History } from "#properties/framework/history.ts"
import { satisfied, type MonitorResult } from "#properties/framework/property.ts"

type Sent = Extract<EventOf<"request">, { readonly type: "request.sent" }>
interface Preemption {
  readonly key: string
  /** The keys of the victims. */
  readonly victims: ReadonlyArray<string>
  hasFailed: boolean
}

/** A preemption patches and deletes victims, and clears other pods' nominations. `sent` is undefined if never sent. */
const mayBeOf = ({ key, victims }: Preemption, sent: Sent | undefined): boolean => sent === undefined
  || sent.resource === "pods" && (victims.includes(sent.key) || sent.verb === "patch" && sent.key !== key)

export const failuresMatchRequests = ({ now }: History): (line: Line) => MonitorResult => {
  const requests = new ByActor<Sent>()
  const preemptions = new ByActor<Preemption>()
  /** `bindings`: by pod, when its binding began. `unknown`: by scheduler, its last request without a response. */
  const bindings = new ByActor<number>()
  const unknown = new Map<string, number>()
  const ended = (actor: string, request: string, hasFailed: boolean): undefined => {
    const sent = requests.take(actor, request)
    if (hasFailed) for (const [, one] of preemptions.of(actor)) one.hasFailed ||= mayBeOf(one, sent)
    return undefined
  }
  return ({ actor, entity, event, seq }) => {
    if (event.type === "process.crashed" || event.type === "process.stopped") {
      for (const table of [requests, preemptions, bindings]) table.forget(event.process)
    }
    if (!actor.startsWith("scheduler/")) return undefined
    switch (event.type) {
      case "request.sent":
        return void requests.set(actor, entity, event)
      case "request.answered":
        return ended(actor, entity, event.code >= 400 && event.code !== 404)
      case "request.outcomeUnknown":
        unknown.set(actor, seq)
        return ended(actor, entity, true)
      case "liveRead.ended":
        // A binding reads a ResourceClaim again after a conflict.
        if (event.revision === undefined && event.code === undefined) unknown.set(actor, seq)
        return undefined
      case "request.unreached":
        return ended(actor, entity, true)
      case "preemption.began": {
        const victims = event.victims.flatMap((uid) => now.pods.known(uid) ?? []).map(keyOf)
        return void preemptions.set(actor, entity, { key: event.pod, victims, hasFailed: false })
      }
      case "preemption.ended": {
        const preemption = preemptions.take(actor, entity)
        if (!event.hasFailed || preemption === undefined) return undefined
        return preemption.hasFailed ? satisfied
          : `${actor} reported a failed preemption for ${preemption.key}, but no request failed`
      }
      case "podBinding.began":
        return void bindings.set(actor, entity, seq)
      case "podBinding.succeeded":
        return void bindings.take(actor, entity)
      case "podBinding.failed": {
        const began = bindings.take(actor, entity)
        if (event.reason !== "unknown" || began === undefined) return undefined
        return (unknown.get(actor) ?? -1) > began ? satisfied
          : `${actor} reported an unknown outcome for the binding of ${entity}, but every request got a response`
      }
      default:
        return undefined
    }
  }
}
