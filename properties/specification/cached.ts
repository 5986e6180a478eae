/** Connects to the facts of a run the specification of a controller that decides from its informer caches alone. */
import type { Line } from "#model/events.ts"
import { externalWriter } from "#model/events/api-server.ts"
import { type ApiObject, keyOf } from "#model/kinds.ts"
import type { AnyWrite } from "#model/specification.ts"
import { backoff_ms } from "#model/work-queue.ts"
import { type History, isChange } from "#properties/history.ts"
import { writerOf } from "#properties/history/clients.ts"
import type { Stored } from "#properties/history/store.ts"
import type { Component, Decision, Observer } from "#properties/specification/component.ts"

type Described<View, Write extends AnyWrite> = Omit<Component<View, Write>, "backoff_ms" | "observer" | "process">

export interface StatelessController<View, Write extends AnyWrite> extends Described<View, Write> {
  readonly viewOf: (caches: Stored, subject: never) => View
  /** The key of the subject that an object of one of its resources concerns. Undefined if the key does not tell. */
  readonly subjectKeyOf: (resource: string, key: string) => string | undefined
  /** Reads a commit as its write. Undefined for a commit that no decision of it causes. */
  readonly writeAt: (history: History, line: Line) => Write | undefined
  /** For a commit that names no sync: true if no other controller makes such a write. */
  readonly isOwn: (write: Write) => boolean
  readonly waits?: (history: History) => NonNullable<Observer<View, Write>["waits"]>
}

const decisionAt = <View, Write extends AnyWrite>(
  history: History,
  controller: StatelessController<View, Write>,
  line: Line,
  key: string
): Decision<View, Write> | undefined => {
  const { isOwn, of, part, queues, reads, subjectKeyOf, viewOf, writeAt } = controller
  const { now, requests, views } = history
  const sync = requests.at(line)?.sync
  if (sync === undefined ? requests.wouldNameSync(line) : !queues.includes(sync.queue)) return undefined
  const write = writeAt(history, line)
  if (write === undefined) return undefined
  const { object } = line.event as { readonly object: ApiObject }
  const allowsIn = (caches: Stored, allows: (view: View) => boolean): boolean => {
    const cached = caches[of].named(sync?.key ?? key)
    return cached !== undefined && allows(viewOf(caches, cached as never))
  }
  const subject = now[of].named(key) ?? object
  if (sync !== undefined) {
    return { write, subject, isExact: true, someView: (allows) => allowsIn(views.cachesOf(sync), allows) }
  }
  const isByExternal = writerOf(line)?.startsWith(externalWriter) === true
  if (!isOwn(write) || !views.isBy(line, "controller-manager") || views.isExternal(part) !== isByExternal)
    return undefined
  const concerned = Object.fromEntries(
    reads.map((resource) => [resource, { only: (other: ApiObject) => subjectKeyOf(resource, keyOf(other)) === key }])
  )
  const someView: Decision<View, Write>["someView"] = (allows) =>
    views.of(line).allow(concerned as never, (caches) => allowsIn(caches as unknown as Stored, allows))
  return { write, subject, isExact: false, someView }
}

export const statelessComponent = <View, Write extends AnyWrite>(
  controller: StatelessController<View, Write>
): Component<View, Write> => {
  const { of, queues, reads, subjectKeyOf, viewOf, waits } = controller
  const keyAt = ({ event }: Line): string | undefined =>
    isChange(event) && (reads as ReadonlyArray<string>).includes(event.resource)
      ? subjectKeyOf(event.resource, keyOf(event.object as ApiObject))
      : undefined
  const observer = (history: History): Observer<View, Write> => ({
    decisionAt: (line) => {
      const key = keyAt(line)
      return key === undefined ? undefined : decisionAt(history, controller, line, key)
    },
    subjectsAt: (line) => {
      const key = keyAt(line)
      if (key === undefined) return []
      if (isChange(line.event) && line.event.resource === of) return [line.entity]
      return [history.now[of].named(key)?.metadata.uid ?? []].flat()
    },
    viewOf: (store, subject) => viewOf(store, subject as never),
    keysOf: ({ event }) => {
      const key = subjectKeyOf(event.resource, event.key)
      return key === undefined ? history.now[of].by("namespace", event.key.split("/")[0]!).map(keyOf) : [key]
    },
    ...(waits && { waits: waits(history) })
  })
  return {
    ...controller,
    process: "controller-manager",
    backoff_ms: (failures) => backoff_ms(queues[0], failures),
    observer
  }
}
