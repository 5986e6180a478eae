/** Describes the commits of a path as the turns of a `steer` step, and in words. */
import { hasDeletionTimestamp } from "#model/api-server/life.ts"
import { controllerOf } from "#model/controller.ts"
import { targetOf } from "#model/controllers/daemon-set/view.ts"
import { readyOf } from "#model/controllers/node-lifecycle/taints.ts"
import type { Turn } from "#model/events/steps.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import { isRecord } from "#model/objects/record.ts"
import { isReady } from "#model/pod/phase.ts"
import { turnText } from "#harness/run/script/narration.ts"
import type { LabelledCommit, PathStep } from "#harness/model-check/explore/composition/path.ts"

const podTurn = (object: string, before: Pod | undefined, after: Pod | undefined, step: PathStep): Turn | undefined => {
  if (before === undefined) {
    const node = controllerOf(after!)?.kind === "DaemonSet" ? targetOf(after!) : undefined
    return { do: "create", object, ...(node !== undefined && { node }) }
  }
  if (hasDeletionTimestamp(before)) return after === undefined ? { do: "remove", object } : undefined
  if (after === undefined || hasDeletionTimestamp(after))
    return { do: step.mover?.of === "pods" ? "evict" : "delete", object }
  if (after.spec.nodeName !== before.spec.nodeName) return { do: "bind", object, node: after.spec.nodeName! }
  return isReady(after) && !isReady(before) ? { do: "ready", object } : undefined
}

/** The counts that have changed. */
const changedCounts = (before: object, after: object): Readonly<Record<string, number>> =>
  Object.fromEntries(
    Object.entries(after).filter(([field, count]) => {
      const isCount = typeof count === "number" && /^(?:replicas|\w+Replicas|\w*[nN]umber\w+)$/.test(field)
      return isCount && field !== "fullyLabeledReplicas" && count !== ((before as Record<string, unknown>)[field] ?? 0)
    })
  )

/** Undefined for a commit that the simulator is left to make by itself. */
export const turnOf = ({ after, before, label: object }: LabelledCommit, step: PathStep): Turn | undefined => {
  const { kind } = (before ?? after)!
  if (kind === "Pod") return podTurn(object, before as Pod | undefined, after as Pod | undefined, step)
  if (after?.kind === "ReplicaSet") {
    const { replicas } = after.spec
    if (before?.kind !== "ReplicaSet") return { do: "create", object, replicas }
    if (replicas !== before.spec.replicas) return { do: "scale", object, replicas }
  }
  if (before === undefined || after === undefined || !("status" in before) || !("status" in after)) return undefined
  const status = changedCounts(before.status, after.status)
  return Object.keys(status).length === 0 ? undefined : { do: "report", object, status }
}

const commitText = (commit: LabelledCommit, step: PathStep): string => {
  const turn = step.mover?.name === "the garbage collector" ? undefined : turnOf(commit, step)
  if (turn !== undefined) return turnText(turn)
  const { after, before, label } = commit
  const { kind } = (before ?? after)!
  if (kind === "Machine") return `${label} is in the state ${after?.kind === "Machine" ? after.power : "serving"}`
  if (after === undefined) return `${kind} ${label} is deleted`
  if (step.taken !== undefined && step.mover!.name !== "the kubelet") return fieldsText(commit)
  if (after.kind === "Pod")
    return `pod ${label} is ${after.status.phase}, and ${isReady(after) ? "ready" : "not ready"}`
  if (after.kind !== "Node") return `${kind} ${label} is ${before === undefined ? "created" : "updated"}`
  const taints = (after.spec.taints ?? []).map(({ effect, key }) => `${key}:${effect}`)
  return `Node ${label} has Ready=${readyOf(after)}, and the taints [${taints.join(", ")}]`
}

/** Each is "PATH is VALUE" or "PATH is removed". */
const changedFields = (before: unknown, after: unknown, path: ReadonlyArray<string>): ReadonlyArray<string> => {
  if (equal(before, after) || ["metadata.generation", "metadata.resourceVersion"].includes(path.join("."))) return []
  if (after === undefined) return [`${path.join(".")} is removed`]
  if (!isRecord(after)) return [`${path.join(".")} is ${JSON.stringify(after)}`]
  const earlier = isRecord(before) ? before : {}
  return Object.keys({ ...earlier, ...after }).flatMap((key) => changedFields(earlier[key], after[key], [...path, key]))
}

/** A user's controller may write any field. */
export const fieldsText = ({ after, before, label }: LabelledCommit): string => {
  const object = `${(before ?? after)!.kind.split(".")[0]} ${label}`
  if (before === undefined) return `${object} is created`
  if (after === undefined) return `${object} is removed`
  if (hasDeletionTimestamp(after as Pod) && !hasDeletionTimestamp(before as Pod)) return `${object} is terminating`
  return `in ${object}, ${changedFields(before, after, []).join(", ")}`
}

export const pathStepText = (step: PathStep): string => {
  const { behind, caughtUp, change, commits, crashed, mover, says } = step
  if (crashed !== undefined) return `the ${crashed} crashes`
  if (caughtUp !== undefined) return `the caches of ${caughtUp} catch up`
  if (change !== undefined) return change.says
  const stale = behind.filter((entry) => entry.commits > 0).map(({ table }) => table)
  const view = stale.length === 0 ? "" : `, from a stale cache of ${stale.join(" and ")}`
  const parts =
    says === undefined ? commits.map((commit) => commitText(commit, step)) : [says, ...commits.map(fieldsText)]
  return `${mover!.name}${view}: ${parts.join("; ")}`
}
