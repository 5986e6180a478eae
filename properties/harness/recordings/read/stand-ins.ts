/** Gives the values of ConfigMaps and of `env` stand-ins while an input is read. */
import { isChange } from "#properties/framework/history.ts"
import { ContentStandIns, withChildren } from "#harness/secrets/content-stand-ins.ts"
import type { Sink } from "#harness/recordings/read/segments.ts"

/** A sink that takes the events with `line`, and leaves everything else to `sink`. */
export const withLineHandler = (sink: Sink, line: Sink["line"]): Sink => ({
  begin: sink.begin.bind(sink),
  end: sink.end.bind(sink),
  forget: sink.forget.bind(sink),
  disturbed: sink.disturbed.bind(sink),
  incomplete: (need) => sink.incomplete?.(need),
  line
})

/** Passes on each event with stand-ins. The values of Secrets are hidden where a report or a page is written. */
export const withContentStandIns = (sink: Sink): Sink => {
  const standIns = new ContentStandIns()
  // An object occurs again as the `previous` of its next change.
  const replaced = new WeakMap<object, object>()
  const replace = <T extends object>(object: T, resource: string): T => {
    if (resource === "secrets") return object
    if (!replaced.has(object)) replaced.set(object, standIns.applyTo(object, resource === "configmaps"))
    return replaced.get(object) as T
  }
  return withLineHandler(sink, (line, where) => {
    const { event } = line
    if (!isChange(event)) return sink.line(line, where)
    const change = withChildren(event, (child, key) =>
      key === "object" || key === "previous" ? replace(child as object, event.resource) : child
    )
    sink.line(change === event ? line : { ...line, event: change }, where)
  })
}
