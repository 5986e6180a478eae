/** The defect of a component that never stops writing an object, although the writes change nothing. */
import { Effect } from "effect"
import type { Client } from "#impl/client.ts"
import type { ApiError } from "#impl/client/errors.ts"
import type { Process } from "#impl/ports.ts"
import type { ApiObject, Resource } from "#model/kinds.ts"
import { queueRate_per_s } from "#model/limits/client.ts"
import type { Switches } from "#harness/bugs/generic-defects/defect.ts"

type Api = Client["Service"]
type Request = Effect.Effect<unknown, ApiError>
type Method = (...parameters: ReadonlyArray<unknown>) => Request

/** As fast as a work queue's rate limiter allows. */
const period_ms = 1_000 / queueRate_per_s
/** A correct component writes these periodically. */
const periodic: ReadonlyArray<unknown> = ["leases", "events"]
const writeMethods = ["create", "update", "updateStatus", "patch", "patchStatus", "bind", "delete"] as const

/** An empty patch of the written object. A binding or a deletion returns no object, and is sent again as it was. */
const repetitionOf = (client: Api, method: string, parameters: ReadonlyArray<unknown>, written: unknown): Request => {
  if (written === undefined) return Effect.suspend(() => (client[method as keyof Api] as Method)(...parameters))
  const { name, namespace = "" } = (written as ApiObject).metadata
  const patch = method.endsWith("Status") ? client.patchStatus : client.patch
  return Effect.suspend(() => patch(parameters[0] as Resource, namespace, name, {}))
}

/** From the component's first write on, repeats its latest write once a period. */
export const withNeedlessWrites = (client: Api, host: Process["Service"], switches: Switches): Api => {
  const loops = switches({ type: "needless writes" })
  let latest: Request | undefined
  const repeat = Effect.suspend(() => Effect.ignore(latest ?? Effect.void))
  const repeating =
    (method: (typeof writeMethods)[number]): Method =>
    (...parameters) =>
      Effect.tap((client[method] as Method)(...parameters), (written) =>
        Effect.sync(() => {
          if (periodic.includes(parameters[0]) || !loops()) return
          if (latest === undefined) host.fork(Effect.forever(Effect.delay(repeat, period_ms)))
          latest = repetitionOf(client, method, parameters, written)
        })
      )
  return { ...client, ...Object.fromEntries(writeMethods.map((method) => [method, repeating(method)])) }
}
