/** Collects what a report says about the requests of clients: their warnings, and the input that is not simulated. */
import type { CallResult } from "#impl/client/transport.ts"
import type { Request } from "#impl/ports/api.ts"
import { cloudCallResource } from "#impl/ports/cloud.ts"
import type { ScriptObject, Warning } from "#model/events/steps.ts"
import { type Manifest, notSimulated } from "#model/objects/not-simulated.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import { knownSecrets } from "#harness/secrets/known-secrets.ts"
import { refusedFieldIn } from "#harness/run/script/omitted-objects.ts"

/** A session may last for days. */
const warnings_max = 50
const objects_max = 1_000

export class ClientNotes {
  /** By message, with the first object that got it. */
  readonly #warnings = new Map<string, Warning>()
  readonly #affected = new Map<string, Manifest>()
  /** Why a client may have acted otherwise than in a real cluster. */
  readonly doubts = new Set<string>()
  readonly #webhookHosts: ReadonlyArray<string> | undefined

  constructor(webhookHosts?: ReadonlyArray<string>) {
    this.#webhookHosts = webhookHosts
  }

  add(request: Request, result: CallResult): void {
    if ((request.resource as string) === cloudCallResource) return
    const subject = result.type === "object" ? subjectOf(result.object) : `${request.verb} ${request.resource}`
    for (const message of ("warnings" in result && result.warnings) || []) {
      if (this.#warnings.has(message) || this.#warnings.size === warnings_max) continue
      this.#warnings.set(message, { id: "client.api-warning", subject, message })
    }
    const refused = result.type === "status" ? refusedFieldIn([result.status]) : undefined
    if (refused !== undefined) this.doubts.add(`${subject}: ${refused}`)
    if (result.type !== "object" || request.verb === "get" || this.#affected.size === objects_max) return
    if (notSimulated([result.object], true).length > 0) this.#affected.set(subject, result.object)
    else this.#affected.delete(subject)
  }

  /** The last version of each object that a client wrote with a field that is not modelled. */
  get objects(): ReadonlyArray<ScriptObject> {
    return [...this.#affected.values()] as Array<ScriptObject>
  }

  get warnings(): ReadonlyArray<Warning> {
    return knownSecrets.maskAll([...this.#warnings.values()])
  }

  get notSimulated(): ReadonlyArray<string> {
    return notSimulated([...this.#affected.values()], true, this.#webhookHosts)
  }
}
