/**
 * Deletes each Event an hour after its last write.
 *
 * Deviates: The controller manager expires Events, and a new leader counts the hour from its start. In Kubernetes an
 * etcd lease removes them, whether or not they have finalizers. (row event-expiry)
 */
import { Effect } from "effect"
import { Events, events } from "#impl/client/events.ts"
import { Informers } from "#impl/informer.ts"
import { Process, type Timer } from "#impl/ports.ts"
import type { Controller } from "#impl/ports/controllers.ts"
import type { ApiObject } from "#model/kinds.ts"
import { eventRetry_ms, eventTtl_ms } from "#model/limits/event-recorder.ts"

export const eventExpiry: Controller = {
  name: "event-expiry",
  run: Effect.gen(function*() {
    const [process, recorder] = [yield* Process, yield* Events]
    if (recorder === undefined) return yield* Effect.never
    const timers = new Map<string, Timer>()
    const forget = ({ metadata: { uid } }: ApiObject): void => {
      timers.get(uid)?.cancel()
      timers.delete(uid)
    }
    const expire = (event: ApiObject, after_ms = eventTtl_ms): void => {
      const { name, namespace = "", resourceVersion, uid } = event.metadata
      forget(event)
      timers.set(uid, process.after(after_ms, () => {
        // The informer cancels this retry when it observes the deletion or another write.
        expire(event, eventRetry_ms)
        process.fork(Effect.ignore(
          recorder.client.delete(events, namespace, name, { preconditions: { uid, resourceVersion } })))
      }))
    }
    const changed = (event: ApiObject): void => event.metadata.deletionTimestamp ? forget(event) : expire(event)
    const informers = yield* Informers
    informers.of(events).addHandlers({
      added: changed, deleted: forget,
      updated: (before, event) => {
        forget(before)
        changed(event)
      }
    })
    return yield* Effect.never
  })
}
