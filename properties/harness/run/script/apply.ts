/**
 * `kubectl apply` with strict field validation.
 * Deviates: The player remembers the last applied manifests itself, instead of in an annotation.
 */
import { Effect } from "effect"
import { schemaAt } from "#impl/api-server/schema-tree.ts"
import { Client } from "#impl/client.ts"
import type { ApiError } from "#impl/client/errors.ts"
import type { ScriptObject } from "#model/events/steps.ts"
import type { GivenObject, Resource } from "#model/kinds.ts"
import { builtInKind, isDefinition, locate, noMatches } from "#model/kinds/catalogue.ts"
import { type Rejection, rejectionOf } from "#properties/harness/run/script/rejection.ts"
import { type Action, poll_ms, retried, type Stage } from "#properties/harness/run/script/stage.ts"
import { threeWayPatch } from "#properties/harness/run/script/three-way-patch.ts"

export const subjectOf = ({ kind, metadata: { name, namespace = "" } }: Pick<ScriptObject, "kind" | "metadata">
): string => `${kind} ${namespace === "" ? "" : `${namespace}/`}${name}`

/** A new definition, quota or ServiceAccount takes a moment to be effective. */
const attempts_max = 5
const mayPass = (error: ApiError): boolean => "status" in error && [403, 404].includes(error.status.code)
const strict = { fieldValidation: "Strict" } as const

export class Applier {
  readonly #applied = new Map<string, ScriptObject>()
  readonly #definitions: Array<ScriptObject> = []

  /** Applies every object, and journals those that are refused. Returns false if there was one. */
  apply(objects: ReadonlyArray<ScriptObject>, { wrote }: Stage): Action<boolean> {
    this.#definitions.unshift(...objects.filter(isDefinition))
    return Effect.map(Effect.forEach(objects, (object) => Effect.map(this.#one(object), (rejection) => {
      if (rejection !== undefined) wrote({ type: "step.rejected", subject: subjectOf(object), ...rejection })
      return rejection === undefined
    })), (results) => results.every(Boolean))
  }

  #one(object: ScriptObject, attempt = 1): Action<Rejection | undefined> {
    const resource = locate(object.apiVersion, object.kind, this.#definitions)?.resource as Resource | undefined
    if (resource === undefined) return Effect.succeed({ message: noMatches(object.apiVersion, object.kind) })
    return Effect.catch(Effect.as(retried(this.#write(resource, object)), undefined), (error) =>
      !mayPass(error) || attempt === attempts_max ? Effect.succeed(rejectionOf(error, object.kind))
        : Effect.andThen(Effect.sleep(poll_ms), this.#one(object, attempt + 1)))
  }

  #write(resource: Resource, object: ScriptObject): Action {
    const { name, namespace = "" } = object.metadata
    const key = `${resource}/${namespace}/${name}`
    return Effect.flatMap(Client, (client) => {
      const last = this.#applied.get(key)
      // No controller changes a definition, and a large one is costly to patch.
      if (last === object && isDefinition(object)) return Effect.void
      const schema = builtInKind(resource)?.schema
      const create = client.create(resource, object as GivenObject, strict)
      const patch = Effect.suspend(() => client.patch(resource, namespace, name,
        threeWayPatch(last, object, schemaAt(schema ?? "")) as object, schema ? "strategic" : "merge", strict))
      const written: Action<unknown> = last === undefined ? Effect.catchTag(create, "AlreadyExists", () => patch)
        : Effect.catchTag(patch, "NotFound", () => create)
      return Effect.map(written, () => void this.#applied.set(key, object))
    })
  }
}
