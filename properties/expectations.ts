/** Compiles a user's expectations to properties. See docs/expectations.md. */
import type { Line } from "#model/events.ts"
import { duration_ms, type Expectation } from "#model/events/expectation.ts"
import type { ApiObject } from "#model/kinds.ts"
import { createdAt_ms } from "#model/objects/time.ts"
import { keptResources, kindOf } from "#model/observed.ts"
import { compileCel, type Expression } from "#properties/expectations/cel.ts"
import { foundText, isSelected, selectionText } from "#properties/expectations/selection.ts"
import { isChange } from "#properties/history.ts"
import { always, eventually, leadsTo, needing, type Property, satisfied } from "#properties/property.ts"
import { nameOf } from "#properties/property/declaration.ts"

/** The state of the expression for one object, or for the set. */
interface Case {
  readonly entity: string
  readonly isTrue: boolean
  readonly wasEverTrue: boolean
  /** The event since which `isTrue` is unchanged. */
  readonly since: Line
  readonly objects: ReadonlyArray<ApiObject>
  readonly found: () => string
}

/** A recording may end while an object of this age is still starting. */
const starting_ms = 5 * 60_000 // ASSUMED: an image pull and a slow start.

const isStartingAt = (wall_ms: number, { objects }: Case): boolean =>
  objects.some(({ metadata }) => wall_ms - createdAt_ms(metadata) < starting_ms)

/** Follows the selected objects through one run. */
class Cases {
  readonly all = new Map<string, Case>()
  readonly #objects = new Map<string, ApiObject>()
  readonly #compiled: Compiled

  constructor(compiled: Compiled) {
    this.#compiled = compiled
  }
  /** Returns the case that the event changes. */
  onEvent(line: Line): Case | undefined {
    if (!isChange(line.event)) return undefined
    const { expression: { isOverSet, test }, select, source, where } = this.#compiled
    const object = line.event.object as ApiObject
    const { uid } = object.metadata
    if (line.event.type !== "object.deleted" && isSelected(select, object)) this.#objects.set(uid, object)
    else if (!this.#objects.delete(uid)) return undefined
    else if (!isOverSet) return void this.all.delete(uid)
    const [key, entity] = isOverSet ? ["", selectionText(select)] : [uid, nameOf(object)]
    const objects = isOverSet ? [...this.#objects.values()] : [object]
    const found = (): string => foundText(source, objects, isOverSet)
    let isTrue: boolean
    try {
      isTrue = test(isOverSet ? objects : object)
    } catch (error) {
      const message = `${where}: cannot evaluate the expression for ${entity}: ${(error as Error).message}`
      throw Object.assign(new Error(message), { stack: message })
    }
    const before = this.all.get(key)
    const since = before?.isTrue === isTrue ? before.since : line
    const now = { entity, isTrue, wasEverTrue: isTrue || before?.wasEverTrue === true, since, objects, found }
    this.all.set(key, now)
    return now
  }
}

interface Compiled {
  readonly select: Expectation["select"]
  readonly source: string
  readonly expression: Expression
  readonly where: string
}

/** `where` names the expectation in messages, as "FILE:LINE". Throws an Error if the expression is invalid. */
export const propertiesOf = (expectation: Expectation, where = expectation.name): ReadonlyArray<Property> => {
  const { from = "first-true", name, select, within } = expectation
  const source = (expectation.always ?? expectation.eventually!).trim()
  const compiled = { select, source, expression: compileCel(source), where }
  const resource = keptResources.find((one) => kindOf(one)?.kind === select.kind)
  const hears = [resource === undefined ? "object." : `${resource}.`]
  const [id, claim] = [`expect.${name}`, source.replace(/\s*\n\s*/g, " ")]
  const says = (when: string): string => `${selectionText(select)}: ${when} ${claim}`
  const detail = ({ found }: Case): string => `does not meet ${claim} (${where})${found() === "" ? "" : `: ${found()}`}`
  const atEnd = (id: string, when: string, isMet: (one: Case) => boolean, isExempt?: typeof isStartingAt): Property =>
    eventually(id, says(when), [], (history) => {
      const cases = new Cases(compiled)
      return { line: (line) => void cases.onEvent(line), holds: () => {
        const { end_ms, epoch_ms } = history
        const all = [...cases.all.values()]
          .filter((one) => isMet(one) || end_ms === undefined || isExempt?.(epoch_ms + end_ms, one) !== true)
        const unmet = all.find((one) => !isMet(one))
        return unmet === undefined ? all.length : `${unmet.entity} ${detail(unmet)}`
      } }
    }, hears)
  const invariant = (): Property => always(id, says("always"), [], () => {
    const cases = new Cases(compiled)
    return (line) => {
      const one = cases.onEvent(line)
      if (one === undefined || (from === "first-true" && !one.wasEverTrue)) return undefined
      return one.isTrue ? satisfied : `${one.entity} ${detail(one)}`
    }
  }, hears)
  const bounded = (within: string): Property => leadsTo(id, says(`within ${within}`), [], () => {
    const cases = new Cases(compiled)
    return {
      line: (line) => cases.onEvent(line)?.since === line ? 1 : 0,
      open: () => [...cases.all.values()].filter(({ isTrue }) => !isTrue).map((one) => ({ entity: one.entity,
        detail: detail(one), since_ms: one.since.at_ms, seq: one.since.seq, within_ms: duration_ms(within) }))
    }
  }, hears)
  const properties = expectation.always === undefined
    ? [within === undefined ? atEnd(id, "eventually", ({ isTrue }) => isTrue) : bounded(within)]
    : [invariant(), ...from === "start" ? []
      : [atEnd(`${id}.reached`, "at some time", (one) => one.wasEverTrue, isStartingAt)]]
  return properties.map((property) => needing(resource === undefined ? [] : [resource], property))
}
