/**
 * Repeats what Helm sent in one command, with its waits for hooks.
 * Deviates: Helm 3 computes its patches from the live objects, and a run repeats those of the recording.
 */
import { Effect } from "effect"
import { Client } from "#impl/client.ts"
import type { ApiError } from "#impl/client/errors.ts"
import type { Mutation } from "#impl/client/recorder.ts"
import type { HelmCommand, HelmRequest } from "#model/events/helm.ts"
import type { ScriptObject, Warning } from "#model/events/steps.ts"
import type { GivenObject, Resource } from "#model/kinds.ts"
import { isDefinition, locate } from "#model/kinds/catalogue.ts"
import { isAccepted as isKnown } from "#properties/application/accepted.ts"
import { type Applier, attempts_max, mayPass, stopWarning } from "#harness/run/script/apply.ts"
import { awaitDeletion, awaitHealth, subjectOf } from "#harness/run/script/awaiting.ts"
import { decodedField, rejectionOf } from "#harness/run/script/rejection.ts"
import {
  type Action,
  type Applied,
  combined,
  type Ending,
  isComplete,
  poll_ms,
  retried,
  type Stage
} from "#harness/run/script/stage.ts"
import { forcedWarning, isConflictWithKubectl } from "#harness/run/script/conflicts.ts"
import { needsManagers } from "#harness/run/script/write.ts"

type Objects = ReadonlyArray<ScriptObject>

const objectOf = ({ kind, name, write }: HelmRequest): ScriptObject => {
  const metadata = { name, namespace: write.namespace, annotations: { "helm.sh/hook": "awaited" } }
  return { apiVersion: kind === "Job" ? "batch/v1" : "v1", kind, metadata }
}

export const subjectOfRequest = (request: HelmRequest): string => subjectOf(objectOf(request))

/** Returns the API server's refusal. A write that an earlier step or attempt has already made succeeds. */
const send = (write: Mutation, onForced: (conflict: ApiError) => void, attempt = 1): Action<ApiError | undefined> =>
  Effect.gen(function* () {
    const client = yield* Client
    const error = yield* Effect.catch(retried(Effect.as(client.send(write), undefined)), Effect.succeed)
    if (error === undefined || error._tag === "AlreadyExists") return undefined
    const creates = write.verb === "create" || (write.verb === "patch" && write.type === "apply")
    if (error._tag === "NotFound" && !creates) return undefined
    if (isConflictWithKubectl(error)) {
      onForced(error)
      return yield* send({ ...write, force: true } as Mutation, onForced)
    }
    if (!mayPass(error) || attempt === attempts_max) return error
    yield* Effect.sleep(poll_ms)
    return yield* send(write, onForced, attempt + 1)
  })

const withoutManager = (write: Mutation, { script }: Stage): Mutation | undefined => {
  if (needsManagers(script)) return undefined
  const { namespace = "", resource } = write
  if (write.verb === "patch" && write.type === "apply")
    return { verb: "create", resource, namespace, object: write.patch as GivenObject }
  return write.verb === "create"
    ? { verb: "create", resource, namespace, object: write.object as GivenObject }
    : undefined
}

const endingOf = ({ failure }: HelmCommand): Ending | undefined => {
  if (failure === undefined) return undefined
  const { isFinding, subject } = failure
  const message = `${subject}: ${failure.message}`
  return isFinding ? { outcome: "failed", subject, message } : { outcome: "unsettled", subject, unexercised: message }
}

const repeat = (command: HelmCommand, stage: Stage): Action<Applied> =>
  Effect.gen(function* () {
    const warnings: Array<Warning> = []
    const writes = Map.groupBy(
      command.requests.filter(({ write }) => write.verb !== "delete"),
      subjectOfRequest
    )
    const isOnlyWrite = (request: HelmRequest): boolean =>
      command.failure === undefined && writes.get(subjectOfRequest(request))?.length === 1
    let isAccepted = true
    for (const request of command.requests) {
      const write = request.write as Mutation
      const object = objectOf(request)
      const subject = subjectOf(object)
      const deletion = awaitDeletion(write.resource as Resource, object, stage)
      const onForced = (conflict: ApiError): void => void warnings.push(forcedWarning(subject, conflict))
      let stopped: Ending | undefined
      if (request.awaits === true && write.verb === "delete") stopped = yield* deletion
      else {
        const refusal = yield* send((isOnlyWrite(request) && withoutManager(write, stage)) || write, onForced)
        if (refusal !== undefined) {
          stage.wrote({ type: "step.rejected", subject, ...rejectionOf(refusal, request.kind) })
          isAccepted &&= isKnown(stage.script.accepted ?? [], "app.step-succeeds", subject)
        } else if (request.awaits === true) {
          stopped = yield* awaitHealth(object, stage, Effect.andThen(deletion, send(write, onForced)))
        }
      }
      for (const message of request.warnings ?? []) {
        warnings.push({ id: "step.api-warning", subject, message, ...decodedField(message) })
      }
      if (stopped !== undefined) return { isAccepted, warnings: [...warnings, stopWarning(subject)], stopped }
    }
    const stopped = endingOf(command)
    return { isAccepted, warnings, ...(stopped && { stopped }) }
  })

/** The objects beside the release. Those come after it that need one of its definitions or Namespaces. */
export const besideRelease = (
  objects: Objects,
  subjects: ReadonlyArray<string>
): { readonly before: Objects; readonly after: Objects } => {
  const released = new Set(subjects)
  const others = objects.filter((object) => !released.has(subjectOf(object)))
  const definitions = others.filter(isDefinition)
  const needsRelease = ({ apiVersion, kind, metadata }: ScriptObject): boolean =>
    locate(apiVersion, kind, definitions) === undefined || released.has(`Namespace ${metadata.namespace}`)
  return { before: others.filter((object) => !needsRelease(object)), after: others.filter(needsRelease) }
}

export const applyWithHelm = (
  command: HelmCommand,
  objects: Objects,
  applier: Applier,
  stage: Stage
): Action<Applied> =>
  Effect.gen(function* () {
    const { after, before } = besideRelease(objects, command.subjects)
    applier.define(objects)
    const first = yield* applier.apply(before, stage)
    if (!isComplete(first)) return first
    const release = yield* repeat(command, stage)
    return combined([first, release, ...(isComplete(release) ? [yield* applier.apply(after, stage)] : [])])
  })
