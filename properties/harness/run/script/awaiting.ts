/** Waits for a hook or for a wave, as a tool does before it goes on with a deployment. */
import { Effect } from "effect"
import { Client } from "#impl/client.ts"
import type { ScriptObject, Warning } from "#model/events/steps.ts"
import type { Resource } from "#model/kinds.ts"
import { builtInResourceOf } from "#model/kinds/catalogue.ts"
import { missingReplicas, unfinishedRollouts } from "#properties/application/problems.ts"
import { isKept } from "#properties/application/state.ts"
import { type Health, healthy } from "#harness/objects/health.ts"
import { annotationsOf, lateDefinitionKey, mayBind, releaseOf } from "#harness/objects/marks.ts"
import { hookOf, isHook, toolOf } from "#harness/objects/tools.ts"
import { type Action, type Ending, poll_ms, retried, type Stage, until } from "#harness/run/script/stage.ts"
import { lacksConsumer } from "#harness/run/script/waves.ts"

export const subjectOf = ({
  kind,
  metadata: { name, namespace = "" }
}: Pick<ScriptObject, "kind" | "metadata">): string => `${kind} ${namespace === "" ? "" : `${namespace}/`}${name}`

/** A fault or a drain can make a hook fail, and an operator then runs it again. */
const hookRuns_max = 3

const stoppedBy = (object: ScriptObject, cause: string): { readonly subject: string; readonly message: string } => {
  const tool = releaseOf(object)?.name ?? hookOf(object)?.tool ?? "Argo CD"
  const subject = subjectOf(object)
  return { subject, message: `${subject}: ${cause}, so ${tool} does not go on with the deployment` }
}

/** Returns an ending if one of the objects needs a CRD that a later release has. */
export const lateDefinitionIn = (objects: ReadonlyArray<ScriptObject>): Ending | undefined => {
  const object = objects.find((candidate) => lateDefinitionKey in annotationsOf(candidate))
  if (object === undefined) return undefined
  const provider = String(annotationsOf(object)[lateDefinitionKey])
  return { outcome: "failed", ...stoppedBy(object, `its CRD comes only later, with ${provider}`) }
}

const unusedClaim = "it stays Pending, because no pod uses it yet and nothing else binds it"

/** Warns of an awaited PVC that counts as healthy only by assumption. */
export const bindingWarnings = (object: ScriptObject, stage: Stage): ReadonlyArray<Warning> => {
  if (!mayBind(object) || !lacksConsumer(object, stage)) return []
  const message =
    "the deployment waits until it is bound, which was assumed; it never is if its StorageClass has " +
    "WaitForFirstConsumer and no pod uses it yet. Supply the class with another -f"
  return [{ id: "run.assumed-binding", subject: subjectOf(object), message }]
}

/** An object that is gone counts as healthy, because a time to live may remove a Job as soon as it ends. */
const healthOf = (object: ScriptObject, stage: Stage): Health => {
  const { state, world } = stage
  const { name, namespace = "" } = object.metadata
  const resource = builtInResourceOf(object.apiVersion, object.kind)
  const live = isKept(resource) ? state.get(resource, namespace, name) : undefined
  if (live === undefined || mayBind(object)) return healthy
  const now = { state, at_ms: world.now_ms, uncheckedServices: [] }
  const problems = state.workloads.some((workload) => workload === live)
    ? [...unfinishedRollouts(now), ...missingReplicas(now)]
    : []
  const isRolledOut = !problems.some((problem) => problem?.subject === subjectOf(object))
  const health = toolOf(object).healthCheckOf(object)(live, isRolledOut)
  return lacksConsumer(object, stage) ? { ...health, obstacle: unusedClaim } : health
}

/** Returns an ending unless the object becomes healthy. The application's properties explain one that is stuck. */
export const awaitHealth = (object: ScriptObject, stage: Stage, rerun: Action<unknown>): Action<Ending | undefined> => {
  const { script, state, world } = stage
  const isUndisturbed = (): boolean => world.faultsInForce.length === 0 && state.steps.size === 1
  return Effect.gen(function* () {
    for (let run = 1; ; run++) {
      if (!(yield* until(() => healthOf(object, stage).status !== "progressing", script.deadline_ms))) {
        const { field, obstacle } = healthOf(object, stage)
        if (obstacle !== undefined && isUndisturbed()) {
          return { outcome: "failed", ...stoppedBy(object, obstacle), ...(field && { field }) } as const
        }
        const stopped = stoppedBy(object, isHook(object) ? "the hook has not ended" : "its wave is not healthy")
        return { outcome: "unsettled", ...stopped, unexercised: stopped.message } as const
      }
      if (healthOf(object, stage).status === "healthy") return undefined
      if (run === hookRuns_max || state.steps.has("0")) {
        return { outcome: "failed", ...stoppedBy(object, "it failed") } as const
      }
      yield* until(isUndisturbed, script.deadline_ms)
      yield* rerun
    }
  })
}

/** Deletes the object. Returns an ending if it does not go away. */
export const awaitDeletion = (resource: Resource, hook: ScriptObject, stage: Stage): Action<Ending | undefined> =>
  Effect.gen(function* () {
    const { name, namespace = "" } = hook.metadata
    const client = yield* Client
    const remains = retried(client.delete(resource, namespace, name, { propagationPolicy: "Background" })).pipe(
      Effect.andThen(retried(client.get(resource, namespace, name))),
      Effect.as(true),
      Effect.catchTag("NotFound", () => Effect.succeed(false))
    )
    const deadline_ms = stage.world.now_ms + stage.script.deadline_ms
    while (yield* remains) {
      if (stage.world.now_ms > deadline_ms) {
        return { outcome: "failed", ...stoppedBy(hook, "the hook's deletion does not finish") } as const
      }
      yield* Effect.sleep(poll_ms)
    }
    return undefined
  })
