/**
 * A user's property may read the values of ConfigMaps and `env`, so it is decided on the true ones. This module
 * remembers those values, and hides them in the violations afterwards.
 */
import { hidden } from "#properties/framework/expectations/secrets.ts"
import { isChange } from "#properties/framework/history.ts"
import { KnownSecrets } from "#harness/secrets/known-secrets.ts"
import { mapChildren } from "#harness/secrets/values.ts"
import type { Breach, Verdict } from "#harness/modes/judge/check/verdict.ts"
import type { Sink } from "#harness/recordings/read/segments.ts"
import { ContentStandIns } from "#harness/secrets/content-stand-ins.ts"
import { withLineHandler } from "#harness/recordings/read/stand-ins.ts"

/** The fields of a violation that may quote an object. */
const quotingFields: ReadonlySet<string> = new Set(["message", "expected", "found", "mismatches", "obligation"])

export class TrueContents {
  readonly #known = new KnownSecrets()
  /** In JSON. Quotation marks show a value that is too short or too common to be recognised in prose. */
  readonly #quoted = new Set<string>()
  readonly #ownIds: ReadonlySet<string>

  /** `ownIds` are those of the user's properties. */
  constructor(ownIds: ReadonlyArray<string>) {
    this.#ownIds = new Set(ownIds)
  }

  /** Passes on each event unchanged. */
  observing(sink: Sink): Sink {
    const finder = new ContentStandIns(undefined, (value) => {
      this.#known.addValue(value)
      this.#quoted.add(JSON.stringify(value))
    })
    return withLineHandler(sink, (line, where) => {
      const { event } = line
      if (isChange(event)) {
        this.#known.addNamesOf(event.object)
        finder.applyTo(event.object, event.resource === "configmaps")
      }
      sink.line(line, where)
    })
  }

  hiddenIn(verdict: Verdict): Verdict {
    const { allowed, breach, id, violations } = verdict
    // Plimsoll's own messages quote each value. Only a user's code may write one as a plain word.
    const isProse = this.#ownIds.has(id) && !id.startsWith("expect.")
    const masked = (value: unknown): unknown => {
      if (typeof value !== "string") return mapChildren(value, masked)
      const text = value.replace(/"(?:[^"\\]|\\.)*"/g, (quoted) => (this.#quoted.has(quoted) ? hidden : quoted))
      return this.#known.mask(text, isProse)
    }
    const hide = <B extends Breach>(given: B): B =>
      mapChildren(given, (child, key) => (quotingFields.has(key) ? masked(child) : child))
    return {
      ...verdict,
      ...(breach && { breach: hide(breach) }),
      ...(violations && { violations: violations.map(hide) }),
      ...(allowed && { allowed: allowed.map(hide) })
    }
  }
}
