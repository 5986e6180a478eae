/** Finds the fields that are not modelled in a simulated run of the user's objects, as the run's own command did. */
import type { Line } from "#model/events.ts"
import type { Accepted, ScriptObject } from "#model/events/steps.ts"
import { ApplicationState } from "#properties/application/state.ts"
import { isChange } from "#properties/framework/history.ts"
import { notModelledId } from "#harness/checks/unmodelled-fields.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import { waiversOn } from "#harness/manifests/application/read-waivers.ts"
import { CommittedFields } from "#harness/manifests/fields/committed.ts"
import type { FieldInput } from "#harness/manifests/fields/verdict.ts"
import { type Allowance, allows } from "#harness/modes/judge/check/allow.ts"
import { subjectOf } from "#harness/run/script/apply.ts"

export type FoundFields = Pick<FieldInput, "uses" | "waivers">

export class SimulatedFields {
  readonly #allowances: ReadonlyArray<Allowance>
  readonly #state = new ApplicationState()
  /** By the object's uid. */
  readonly #waivers = new Map<string, ReadonlyArray<Accepted>>()
  #accepted: ReadonlyArray<Accepted> = []
  #fields: CommittedFields | undefined

  constructor(allowances: ReadonlyArray<Allowance>) {
    this.#allowances = allowances
  }

  /** The checks of an external component know these fields themselves, and nothing runs without nodes. */
  begin({ external, script, topology: { kubernetes, replaced, workers } }: RunInput): void {
    if ((external ?? script) === undefined || replaced !== undefined || workers.length === 0) return
    this.#fields = new CommittedFields(this.#state, kubernetes)
    this.#accepted = script?.accepted ?? []
  }

  onEvent(line: Line): void {
    if (this.#fields === undefined) return
    this.#state.onEvent(line)
    this.#fields.onEvent(line)
    const { entity, event } = line
    if (!isChange(event)) return
    const object = event.object as ScriptObject
    const subject = subjectOf(object)
    const named = event.resource + subject.slice(object.kind.length)
    const isAllowed = this.#allowances.some((allowance) => allows(allowance, notModelledId, named))
    this.#waivers.set(entity, isAllowed ? [{ object: subject, property: notModelledId }] : waiversOn(object))
  }

  get found(): FoundFields {
    return { uses: this.#fields?.uses ?? [], waivers: [...this.#accepted, ...[...this.#waivers.values()].flat()] }
  }
}
