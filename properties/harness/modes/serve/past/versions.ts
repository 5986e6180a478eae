/** Every version of every object of a trace, so that the objects of any moment can be read. */
import { builtInApiResource, groupVersionOf } from "#impl/http/api-resources.ts"
import { withViews } from "#impl/http/views.ts"
import type { Line } from "#model/events.ts"
import { type ApiObject, keyOf } from "#model/kinds.ts"
import { builtInKind, builtInResources } from "#model/kinds/catalogue.ts"
import { isChange } from "#properties/framework/history.ts"

interface Version {
  readonly seq: number
  readonly revision: number
  /** Undefined for a deletion. */
  readonly object: ApiObject | undefined
}

/** A recording calls a resource that it does not check "plural@group". */
export const servedName = (resource: string): string => {
  const [plural = "", group] = resource.split("@")
  return group === undefined || builtInKind(plural)?.group === group ? plural : `${plural}.${group}`
}

const otherVersions = withViews(builtInResources.map(builtInApiResource)).filter(({ view }) => view !== undefined)

/** A recording has an object in the version in which it was read, such as an Event of events.k8s.io. */
const inStoredVersion = (object: ApiObject): ApiObject => {
  const view = otherVersions.find(
    (form) => form.kind === object.kind && groupVersionOf(form) === object.apiVersion
  )?.view
  return view === undefined
    ? object
    : ({ ...view.toStored({ ...object }), apiVersion: view.storedVersion } as ApiObject)
}

export class Versions {
  /** The highest revision of the trace. */
  revision = 0
  readonly #byResource = new Map<string, Map<string, Array<Version>>>()
  readonly #samples = new Map<string, ApiObject>()

  constructor(lines: ReadonlyArray<Line>) {
    for (const { event, seq } of lines) {
      if (!isChange(event)) continue
      const object = event.object as ApiObject | undefined
      // Another implementation's trace may have any value here.
      if (typeof object?.metadata?.name !== "string") continue
      const { resource, revision, type } = event
      this.revision = Math.max(this.revision, revision)
      this.add(servedName(resource), object, {
        seq,
        revision,
        object: type === "object.deleted" ? undefined : inStoredVersion(object)
      })
    }
  }

  /** The versions of one object must be added in their order. */
  add(resource: string, object: ApiObject, version: Version): void {
    if (!this.#byResource.has(resource)) {
      this.#byResource.set(resource, new Map())
      this.#samples.set(resource, object)
    }
    const byKey = this.#byResource.get(resource)!
    const key = keyOf(object)
    if (!byKey.has(key)) byKey.set(key, [])
    byKey.get(key)!.push(version)
  }

  /** By resource: its first object in the trace. */
  get samples(): ReadonlyMap<string, ApiObject> {
    return this.#samples
  }

  /** The objects just after an event, by key. With `revision`, they are those of a cache that has come only so far. */
  at(resource: string, seq: number, revision = Infinity): Map<string, ApiObject> {
    const objects = new Map<string, ApiObject>()
    for (const [key, versions] of this.#byResource.get(resource) ?? []) {
      const object = versions.findLast((version) => version.seq <= seq && version.revision <= revision)?.object
      if (object !== undefined) objects.set(key, object)
    }
    return objects
  }

  /** The last version of each object that has ever existed. */
  lastOfEach(resource: string): ReadonlyArray<ApiObject> {
    const all = [...(this.#byResource.get(resource)?.values() ?? [])]
    return all.flatMap((versions) => versions.findLast(({ object }) => object !== undefined)?.object ?? [])
  }
}
