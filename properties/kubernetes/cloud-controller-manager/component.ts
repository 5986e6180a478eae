/** What the specifications of all cloud controllers have in common, as components. */
import type { Line } from "#model/events.ts"
import { externalWriter } from "#model/events/api-server.ts"
import type { ApiObject } from "#model/kinds.ts"
import { retry_ms_max } from "#model/limits/controllers/service.ts"
import type { AnyWrite } from "#model/specification.ts"
import { CloudCalls } from "#properties/kubernetes/cloud-controller-manager/calls.ts"
import { retryBackoff } from "#properties/framework/exemptions.ts"
import type { History } from "#properties/framework/history.ts"
import { caughtUp_ms, slow } from "#properties/framework/history/bounds.ts"
import { externalActor, writerOf } from "#properties/framework/history/clients.ts"
import type { PossibleViews } from "#properties/framework/history/possible-views.ts"
import type { Request } from "#properties/framework/history/requests.ts"
import type { Sync } from "#properties/framework/history/syncs.ts"
import type { Component, Decision, Observer } from "#properties/framework/specification/component.ts"

export const cloudManager = "cloud-controller-manager"

export type CloudObserver<View, Write extends AnyWrite> = Omit<Observer<View, Write>, "keysOf">

interface CloudController<View, Write extends AnyWrite> extends Omit<Component<View, Write>, "observer" | "process"> {
  readonly observer: (history: History, calls: CloudCalls) => CloudObserver<View, Write>
}

/** The sync that made this commit, request or call, if it is of that queue. */
export const syncIn = ({ requests }: History, line: Line, queue: string): Sync<Request> | undefined => {
  const sync = requests.syncAt(line) ?? requests.at(line)?.sync
  return sync?.queue === queue ? sync : undefined
}

/** A write whose one view the facts give. */
export const decided = <View, Write extends AnyWrite>(
  write: Write,
  subject: ApiObject,
  view: View | undefined
): Decision<View, Write> => ({
  write,
  subject,
  isExact: true,
  someView: (allows) => view !== undefined && allows(view)
})

/** Undefined unless the event is a call or a commit of an external process that replaces the cloud controllers. */
export const externalViewsAt = ({ views }: History, line: Line, since_ms = line.at_ms): PossibleViews | undefined => {
  if (!views.isExternal(cloudManager)) return undefined
  if (line.actor === externalActor && line.event.type === "cloudCall.sent") {
    return views.between("external", since_ms, line.at_ms)
  }
  const writer = writerOf(line) ?? ""
  const isOwn = writer.startsWith(externalWriter) && !writer.startsWith(`${externalWriter}kubectl`)
  return isOwn ? views.of(line, { decidedSince_ms: since_ms, isUntilCommit: true }) : undefined
}

/** A write of an external process, which may have had any of these views. */
export const decidedInSome = <View, Write extends AnyWrite>(
  write: Write,
  subject: ApiObject,
  views: ReadonlyArray<View>
): Decision<View, Write> => ({ write, subject, isExact: false, someView: (allows) => views.some(allows) })

export const cloudComponent = <View, Write extends AnyWrite>(
  controller: CloudController<View, Write>
): Component<View, Write> => ({
  needs: ["cloud"],
  ...controller,
  process: cloudManager,
  isIn: ({ cloud }) => cloud !== undefined,
  observer: (history) => {
    const calls = history.part(CloudCalls)
    const observer = controller.observer(history, calls)
    return {
      ...observer,
      keysOf: ({ event }) => [event.key],
      waits: (subject, work, cause) => {
        const own = observer.waits?.(subject, work, cause) ?? []
        if (calls.areRecorded) return own
        // Such a trace shows no failed call, so any fault may have started the longest back-off.
        const until_ms = history.able.lastFault_ms("other") + caughtUp_ms + slow(retry_ms_max)
        return [...own, { exemption: retryBackoff, until_ms }]
      }
    }
  }
})
