/**
 * What Kubernetes' conventions say about a controller's objects: which are meant to be retained, and how an object
 * shows a problem or a pause. Each of these only prevents a finding.
 */
import type { ScriptObject } from "#model/events/steps.ts"
import { leavesOf } from "#harness/modes/controller/trials/intent.ts"
import type { Entry, State } from "#harness/modes/controller/trials/state.ts"

const conditionPrefix = "status.conditions."
const healthyCondition = /(Ready|Available|Synced|Valid|Accepted|Reconciled|Succe\w+|Healthy|Programmed|Resolved\w*)$/
const failingCondition = /Error|Fail|Degraded|Invalid|Stalled|Blocked|Missing|Conflict|NotFound/
const failingWord = /error|fail|invalid|degraded|blocked|reject|refus|unhealthy|not.?found|missing|waiting/i
const summaryField = /^status\.(phase|state|status|health|reason|message|result)$/

export const conditionAt = (path: string): string | undefined =>
  path.startsWith(conditionPrefix) ? path.slice(conditionPrefix.length) : undefined

/** True if this value in a status says that something is wrong. */
export const isProblem = (path: string, value: string): boolean => {
  const condition = conditionAt(path)
  if (condition !== undefined) {
    return failingCondition.test(condition) ? value === "True" : healthyCondition.test(condition) && value === "False"
  }
  if (/^status\.\w*(error|failure)\w*(\[\])?$/i.test(path)) return !["", "0", "false"].includes(value)
  return summaryField.test(path) && failingWord.test(value)
}

export const reportsProblem = (entry: Entry | undefined): boolean =>
  [...(entry?.fields ?? [])].some(([path, value]) => isProblem(path, value))

/** True of an object that runs once, like a Job, and has done so. */
export const hasFinished = (entry: Entry | undefined): boolean =>
  [...(entry?.fields ?? [])].some(([path, value]) => {
    if (/^status\.(phase|state)$/.test(path)) return /^(complete|succeeded|finished|done)/i.test(value)
    return /^(Complete|Completed|Finished)$/.test(conditionAt(path) ?? "") && value === "True"
  })

const pausingField = /(pause|suspend|hibernat|maintenance|dry-?run|(disable|skip|stop).?reconcil|unmanaged)[^.]*$/i

export const isPaused = (object: ScriptObject | undefined): boolean =>
  leavesOf(object).some(({ path, value }) =>
    pausingField.test(path) ? String(value) === "true" : /^(unmanaged|paused|suspended)$/i.test(String(value))
  )

/** True if the object says that what was made for it outlives it. */
export const asksForRetention = (object: ScriptObject | undefined): boolean =>
  leavesOf(object).some(({ path, value }) => {
    if (/(retain|orphan|keep|preserve)[^.]*$/i.test(path)) return String(value) === "true"
    if (/(prune|cleanup|delete|garbage)[^.]*$/i.test(path) && typeof value === "boolean") return !value
    return (
      /(policy|deletion)[^.]*$/i.test(path) && /^(retain|orphan|keep|preserve|none|abandon|donot)/i.test(String(value))
    )
  })

/** These hold data or record the past. */
export const isRetainedKind = (kind: string): boolean =>
  /^(PersistentVolumeClaim|Namespace|Job|CustomResourceDefinition)$|(Revision|Snapshot|Backup|Request|Run)$/.test(kind)

const pastField = /last|previous|prior|history|initial|original|first|since|duration/i
const counterField = /revision|generation|attempt|retr[yi]|restart|hash/i
const transientCondition = /^(Progress|Upgrad|Updat|Scal|Initiali|Creat|Roll|Reconciling)/

/** True of a field that counts or records earlier changes. */
export const recordsHistory = (path: string): boolean =>
  pastField.test(path) || counterField.test(path) || transientCondition.test(conditionAt(path) ?? "")

/** True of a field in a status that counts failed attempts. A fault rightly changes it. */
export const countsFailures = (path: string): boolean =>
  /^status\.(.*\.)?(\w*(failures?|errors?|retry|attempts?)count|retries|attempts)$/i.test(path)

const immutablePaths: Readonly<Record<string, RegExp>> = {
  PersistentVolumeClaim: /^spec\./,
  StatefulSet: /^spec\.(volumeClaimTemplates|selector|podManagementPolicy|serviceName|revisionHistoryLimit)/,
  Deployment: /^spec\.selector/,
  DaemonSet: /^spec\.selector/,
  Service: /^spec\.(clusterIP|ipFamil|loadBalancerClass)/,
  RoleBinding: /^roleRef/,
  ClusterRoleBinding: /^roleRef/,
  Secret: /^(type|immutable)$/
}

/** True if Kubernetes does not let the controller change this field. */
export const isImmutableIn = (kind: string, path: string): boolean => immutablePaths[kind]?.test(path) === true

const secretValuesOf = ({ fields }: Entry): ReadonlyArray<string> =>
  [...fields].filter(([path]) => path.startsWith("data.")).map(([, value]) => value)

/** A Secret may hold generated credentials, unless it is a copy of one that the user made. */
export const mayHoldCredentials = (entry: Entry, states: ReadonlyArray<State>): boolean => {
  if (entry.ref.kind !== "Secret") return false
  const sources = states.flat().filter((other) => other.ref.kind === "Secret" && !other.isCreated)
  const given = new Set(sources.flatMap(secretValuesOf))
  return !secretValuesOf(entry).every((value) => given.has(value))
}

export const hasUnreadyPod = (state: State): boolean =>
  state.some(({ fields, ref }) => ref.kind === "Pod" && fields.get("status.conditions.Ready") !== "True")

/**
 * The families that have as many objects in both states, but not as many with generated names. A controller may take
 * an object from a pool if one is ready, and create one otherwise.
 */
export const pooledFamilies = (first: State, second: State): ReadonlySet<string> => {
  const others = Map.groupBy(second, ({ family }) => family)
  const generatedIn = (state: State): number => state.filter(({ key }) => key.endsWith("*")).length
  const pooled = [...Map.groupBy(first, ({ family }) => family)].filter(([family, own]) => {
    const other = others.get(family) ?? []
    return own.length === other.length && generatedIn(own) !== generatedIn(other)
  })
  return new Set(pooled.map(([family]) => family))
}

/** Pods and Jobs are replaced in the normal course of things, and so are objects with generated names. */
export const isReplacedRoutinely = ({ kind, name }: Entry["ref"]): boolean =>
  kind === "Pod" || kind === "Job" || name.endsWith("*")
