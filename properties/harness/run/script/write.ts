/**
 * Sends one object to the API server, by the method and with the field validation of its tool.
 * Deviates: In a run without kubectl steps, a client-side apply remembers the last manifest itself, instead of in an
 * annotation. Flux does not take over the fields that kubectl has added.
 */
import { Effect } from "effect"
import { schemaAt } from "#impl/api-server/schema-tree.ts"
import { Client } from "#impl/client.ts"
import type { ApiError } from "#impl/client/errors.ts"
import type { Script, ScriptObject } from "#model/events/steps.ts"
import type { GivenObject, Resource } from "#model/kinds.ts"
import { builtInKind, isDefinition } from "#model/kinds/catalogue.ts"
import { settingsOf } from "#harness/objects/marks.ts"
import { methodOf, toolOf } from "#harness/objects/tools.ts"
import { isConflictWithKubectl } from "#harness/run/script/conflicts.ts"
import type { Action } from "#harness/run/script/stage.ts"
import { threeWayPatch } from "#harness/run/script/three-way-patch.ts"
import { annotationsWithManifest, isTooLarge, storedIn, storesManifest } from "#harness/run/script/last-applied.ts"

export interface Write {
  readonly resource: Resource
  readonly object: ScriptObject
  /** The manifest that an earlier step applied. */
  readonly last: ScriptObject | undefined
  readonly script: Script
  readonly onWarning: (text: string) => void
  readonly onForced: (conflict: ApiError) => void
}

/**
 * Only a later apply depends on managedFields, and they make every write of the object slower. So a disruption without
 * one creates the objects. The run without steps shows whether the API server accepts the tool's own request.
 */
export const needsManagers = ({ steps }: Script): boolean =>
  steps.length === 0 || steps.some((step) => step.type === "apply" || step.type === "kubectl" || "select" in step)

/** A copy of `target` that has the value of `source` at the path, or lacks it as `source` does. */
const withValueOf = (target: unknown, source: unknown, [key, ...rest]: ReadonlyArray<string>): unknown => {
  if (key === undefined) return source
  if (typeof target !== "object" || target === null || !Object.hasOwn(target, key)) return target
  const value = withValueOf(Object(target)[key], Object(source)[key], rest)
  if (Array.isArray(target)) return value === undefined ? target : target.with(Number(key), value)
  const { [key]: _replaced, ...others } = target as Record<string, unknown>
  return value === undefined ? others : { ...target, [key]: value }
}

const keysOf = (pointer: string): ReadonlyArray<string> =>
  pointer
    .split("/")
    .slice(1)
    .map((key) => key.replaceAll("~1", "/").replaceAll("~0", "~"))

const liveObject = ({ object: { metadata }, resource }: Write): Action<GivenObject> =>
  Effect.flatMap(Client, (client) =>
    client.get(resource, metadata.namespace ?? "", metadata.name)
  ) as Action<GivenObject>

const withIgnoredFields = (write: Write): Action<ScriptObject> => {
  const paths = settingsOf(write.object)?.ignoredPaths ?? []
  if (paths.length === 0 || write.last === undefined) return Effect.succeed(write.object)
  const withLiveValues = (live: GivenObject): ScriptObject =>
    paths.reduce((object, path) => withValueOf(object, live, keysOf(path)) as ScriptObject, write.object)
  return Effect.catchTag(Effect.map(liveObject(write), withLiveValues), "NotFound", () => Effect.succeed(write.object))
}

/** Deviates: A tool that drops an unknown field may do so in silence. The run always asks for a warning. */
const validationOf = (object: ScriptObject): "Strict" | "Warn" =>
  methodOf(object) !== "server-side" && toolOf(object).dropsUnknownFields(object) ? "Warn" : "Strict"

const create = ({ object, onWarning, resource }: Write): Action<unknown> =>
  Effect.flatMap(Client, (client) =>
    client.create(resource, object as GivenObject, { fieldValidation: validationOf(object), onWarning })
  )

const patch = ({ last, object, onWarning, resource }: Write): Action<unknown> =>
  Effect.flatMap(Client, (client) => {
    const { name, namespace = "" } = object.metadata
    const schema = builtInKind(resource)?.schema
    const body = threeWayPatch(last, object, schemaAt(schema ?? "")) as object
    const options = { fieldValidation: validationOf(object), onWarning }
    return client.patch(resource, namespace, name, body, schema ? "strategic" : "merge", options)
  })

const replace = (write: Write): Action<unknown> =>
  Effect.gen(function* () {
    const { object, resource } = write
    const client = yield* Client
    const { resourceVersion } = (yield* liveObject(write)).metadata as { readonly resourceVersion?: string }
    yield* client.update(resource, { ...object, metadata: { ...object.metadata, resourceVersion } } as GivenObject)
  })

const applyOnServer = ({ object, onForced, onWarning, resource }: Write): Action<unknown> =>
  Effect.flatMap(Client, (client) => {
    const { name, namespace = "" } = object.metadata
    const send = (force: boolean): Action<unknown> => {
      const options = {
        fieldValidation: "Strict",
        fieldManager: toolOf(object).fieldManager,
        force,
        onWarning
      } as const
      return client.patch(resource, namespace, name, object, "apply", options)
    }
    return Effect.catchIf(send(settingsOf(object)?.respectsManagers !== true), isConflictWithKubectl, (conflict) => {
      onForced(conflict)
      return send(true)
    })
  })

/** An object that was there before the run, as one of a snapshot, has its last manifest in its annotation. */
const withStoredManifest = (write: Write): Action<Write> =>
  storesManifest(write.object)
    ? Effect.map(liveObject(write), ({ metadata }) => ({ ...write, last: storedIn(metadata) }))
    : Effect.succeed(write)

const send = (write: Write): Action<unknown> => {
  const method = methodOf(write.object)
  if (method === "if-absent") return Effect.catchTag(create(write), "AlreadyExists", () => Effect.void)
  // A definition is large, and has one manager.
  const isOnServer = method === "server-side" && !isDefinition(write.object) && needsManagers(write.script)
  if (isOnServer) return applyOnServer(write)
  const change = method === "replace" ? replace : patch
  return write.last === undefined
    ? Effect.catchTag(create(write), "AlreadyExists", () => Effect.flatMap(withStoredManifest(write), change))
    : Effect.catchTag(change(write), "NotFound", () => create(write))
}

/** A real kubectl and the step `apply` must each see what the other has applied. */
const withLastApplied = (write: Write): Action<Write> => {
  const { object, script } = write
  if (!storesManifest(object) || isTooLarge(object) || script.steps.every(({ type }) => type !== "kubectl")) {
    return Effect.succeed(write)
  }
  const annotated = { ...object, metadata: { ...object.metadata, annotations: annotationsWithManifest(object) } }
  const withStored = ({ metadata }: GivenObject): Write => ({ ...write, object: annotated, last: storedIn(metadata) })
  return Effect.catchTag(Effect.map(liveObject(write), withStored), "NotFound", () =>
    Effect.succeed({ ...write, object: annotated, last: undefined })
  )
}

export const written = (write: Write): Action<unknown> =>
  withIgnoredFields(write).pipe(
    Effect.flatMap((object) => withLastApplied({ ...write, object })),
    Effect.flatMap(send)
  )
