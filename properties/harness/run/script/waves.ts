/**
 * Divides a deployment into the waves that its tool applies one after the other.
 * Deviates: Namespaces, definitions and StorageClasses come before every hook and wave.
 */
import type { ScriptObject } from "#model/events/steps.ts"
import { isDefinition } from "#model/kinds/catalogue.ts"
import { isPreexisting, type Operation, releaseOf, settingsOf } from "#harness/objects/marks.ts"
import { hookOf, isHook, type PruneTime, toolOf, waveOf } from "#harness/objects/tools.ts"
import type { Stage } from "#harness/run/script/stage.ts"

type Objects = ReadonlyArray<ScriptObject>

export interface Wave {
  readonly prunedBefore: Objects
  readonly applied: Objects
  /** These are pruned before the wait. */
  readonly prunedAfter: Objects
  /** The next wave begins when these have succeeded or are ready. */
  readonly awaited: Objects
  /** The hooks that are deleted before this wave. */
  readonly deleted: Objects
  /** True if neither a wave, a hook nor a release waits for this one. */
  readonly isLast?: boolean
}

const emptyWave: Wave = { prunedBefore: [], applied: [], prunedAfter: [], awaited: [], deleted: [] }

export const comesFirst = (object: ScriptObject): boolean =>
  object.kind === "Namespace" || object.kind === "StorageClass" || isDefinition(object) || isPreexisting(object)

const cleanupOf = (objects: Objects): Wave => ({
  ...emptyWave,
  deleted: objects.filter((object) => hookOf(object)?.isDeletedOnSuccess)
})

const byName = ({ metadata: a }: ScriptObject, { metadata: b }: ScriptObject): number =>
  Number(a.name > b.name) - Number(a.name < b.name)

/** Helm runs one hook at a time, by weight and then by name. */
const helmWaves = (hooks: Objects): ReadonlyArray<Wave> => [
  ...hooks
    .toSorted((a, b) => waveOf(a) - waveOf(b) || byName(a, b))
    .map((hook) => ({ ...emptyWave, applied: [hook], awaited: [hook] })),
  cleanupOf(hooks)
]

const prunedAt = (time: PruneTime, pruned: Objects): Objects =>
  pruned.filter((object) => toolOf(object).pruneTimeOf(object) === time)

const ascending = (waves: Iterable<number>): ReadonlyArray<number> => [...new Set(waves)].sort((a, b) => a - b)

/**
 * Argo CD awaits each wave that another follows, and prunes in the reverse order of the pruned objects' waves.
 * Source: gitops-engine, pkg/sync/sync_context.go, Sync and getSyncTasks.
 */
const argoWaves = (
  objects: Objects,
  isAwaitedLast: (object: ScriptObject) => boolean,
  pruned: Objects = []
): ReadonlyArray<Wave> => {
  const ofPruned = ascending(pruned.map(waveOf))
  const reversedWaveOf = (object: ScriptObject): number => ofPruned.at(-1 - ofPruned.indexOf(waveOf(object)))!
  const prunedByWave = new Map<number, Objects>(Map.groupBy(prunedAt("before-wave", pruned), reversedWaveOf))
  const prunedLast = prunedAt("after-waves", pruned)
  if (prunedLast.length > 0) prunedByWave.set(Infinity, prunedLast)
  const appliedByWave = Map.groupBy(objects, waveOf)
  const waves = ascending([...appliedByWave.keys(), ...prunedByWave.keys()])
  return waves.map((wave) => {
    const applied = appliedByWave.get(wave) ?? []
    const isLast = wave === waves.at(-1)
    return {
      ...emptyWave,
      prunedBefore: prunedByWave.get(wave) ?? [],
      applied,
      prunedAfter: isLast ? prunedAt("after-apply", pruned) : [],
      awaited: isLast ? applied.filter(isAwaitedLast) : applied
    }
  })
}

/** True if the operation ends only when the object is healthy. A scenario of release 0.4 has no settings. */
const isWaitedFor = (object: ScriptObject, operation: Operation): boolean => {
  const settings = settingsOf(object)
  if (settings === undefined) return releaseOf(object)?.isAwaited === true
  return settings.waitsIn?.includes(operation) === true
}

const claimNamesOf = (spec: unknown): ReadonlyArray<unknown> =>
  [Object(spec).volumes].flat().map((volume) => volume?.persistentVolumeClaim?.claimName)

/** True for a PVC that none of the objects mounts at once, as a CronJob does not. */
const isUnmounted = ({ kind, metadata }: ScriptObject, objects: Objects): boolean =>
  kind === "PersistentVolumeClaim" &&
  !objects
    .filter((other) => other.metadata.namespace === metadata.namespace)
    .flatMap(({ spec }) => claimNamesOf(Object(spec).template?.spec ?? spec))
    .includes(metadata.name)

/** Without hooks, waves and waiting, the objects keep their order. `pruned` has those of the old version only. */
export const wavesOf = (objects: Objects, operation: Operation, pruned: Objects = []): ReadonlyArray<Wave> => {
  const rest = objects.filter((object) => !comesFirst(object))
  const hasOrder = rest.some((object) => isHook(object) || waveOf(object) !== 0 || isWaitedFor(object, operation))
  if (!hasOrder && prunedAt("at-end", pruned).length === pruned.length) {
    return [{ ...emptyWave, applied: objects }]
  }
  const running = rest.filter((object) => !isHook(object) || !settingsOf(object)?.skipsHooksIn?.includes(operation))
  const at = (event: string): Objects =>
    running.filter((object) => (hookOf(object)?.events ?? ["Sync"]).includes(event))
  const hasPostSync = at("PostSync").length > 0
  const postHooks = at(`post-${operation}`)
  const isFollowed = hasPostSync || postHooks.length > 0 || rest.some((object) => releaseOf(object)?.isAwaited)
  const isAwaitedLast = (object: ScriptObject): boolean => {
    if (isHook(object) || hasPostSync) return true
    // If nothing follows, only what makes the tool fail matters.
    return isWaitedFor(object, operation) && (isFollowed || object.kind === "Job" || isUnmounted(object, rest))
  }
  const synced = argoWaves(at("Sync"), isAwaitedLast, pruned)
  return [
    { ...emptyWave, applied: objects.filter(comesFirst) },
    ...helmWaves(at(`pre-${operation}`)),
    ...argoWaves(at("PreSync"), () => true),
    ...synced.map((wave) => ({ ...wave, isLast: !isFollowed && wave === synced.at(-1) })),
    ...helmWaves(postHooks),
    ...argoWaves(at("PostSync"), () => true),
    cleanupOf(rest.filter((object) => hookOf(object)?.tool === "Argo CD"))
  ]
}

/** True for a PVC that is Pending, and that no pod uses. */
export const lacksConsumer = ({ kind, metadata: { name, namespace = "" } }: ScriptObject, { state }: Stage): boolean =>
  kind === "PersistentVolumeClaim" &&
  state.get("persistentvolumeclaims", namespace, name)?.status.phase === "Pending" &&
  !state.all("pods").some((pod) => pod.metadata.namespace === namespace && claimNamesOf(pod.spec).includes(name))
