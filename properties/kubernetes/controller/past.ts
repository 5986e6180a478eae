/**
 * The committed states on which a process can have based a request. The period does not depend on what a
 * controller reports about its syncs.
 */
import { controllerOf } from "#model/controller.ts"
import type { Line } from "#model/events.ts"
import type { ApiObject, Objects, Resource } from "#model/kinds.ts"
import { isManagersWrite } from "#properties/kubernetes/controller/decisions.ts"
import { lag_ms, recentStates, recentStatesByName } from "#properties/framework/specification/recent.ts"
import type { History } from "#properties/framework/history.ts"
import type { PossibleViews } from "#properties/framework/history/possible-views.ts"
import type { Request } from "#properties/framework/history/requests.ts"
import type { View } from "#properties/framework/history/versioned.ts"

/** The states of objects from some time until the current event. Each list has the newest state first. */
export class Past {
  readonly history: History
  readonly views: PossibleViews
  /** By resource: when its period begins. */
  readonly from_ms: (resource: Resource) => number

  constructor(history: History, views: PossibleViews) {
    this.history = history
    this.views = views
    this.from_ms = (resource) => views.observedUntil_ms(resource)
  }

  #view<R extends Resource>(resource: R): View<Objects[R], "owner"> {
    return this.history.now[resource as Resource] as unknown as View<Objects[R], "owner">
  }

  /** The states of every object that had the name. Undefined stands for a time at which none had it. */
  named<R extends Resource>(resource: R, key: string): ReadonlyArray<Objects[R] | undefined> {
    const { at_ms } = this.history
    return [...recentStatesByName(this.#view(resource), key, at_ms, at_ms - this.from_ms(resource))]
  }
  versions<R extends Resource>(resource: R, uid: string): ReadonlyArray<Objects[R]> {
    const { at_ms } = this.history
    return [...recentStates(this.#view(resource), uid, at_ms, at_ms - this.from_ms(resource))]
      .filter((one) => one !== undefined)
  }
  /** The states of the object's controller; empty if that is not of this resource. */
  owner<R extends Resource>(resource: R, object: ApiObject): ReadonlyArray<Objects[R]> {
    return this.versions(resource, controllerOf(object)?.uid ?? "")
  }
  /** The states of each object that the owner has controlled and that existed in the period. */
  dependents<R extends Resource>(resource: R, owner: ApiObject): ReadonlyArray<ReadonlyArray<Objects[R]>> {
    return [...this.#view(resource).changedBy("owner", owner.metadata.uid, 0)]
      .map((uid) => this.versions(resource, uid)).filter((versions) => versions.length > 0)
  }
}

/**
 * Undefined unless the controller manager made the change. The period covers the views that it could have had, also if
 * it took a whole sync from its decision to the write.
 */
export const pastOfWrite = (history: History, line: Line): Past | undefined => {
  if (!isManagersWrite(history, line)) return undefined
  const views = history.views.of(line, { decidedSince_ms: line.at_ms - lag_ms })
  return new Past(history, views)
}
export const isUpdate = ({ verb }: Request["event"]): boolean => verb === "update" || verb === "patch"
