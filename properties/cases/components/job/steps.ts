/** The steps that create a Job, and that end its pods without a kubelet. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  container,
  create,
  createPod,
  type Fields,
  kept,
  labelled,
  list,
  named,
  nthPod,
  type Steps
} from "#harness/generate/sessions/steps.ts"
import type { Situation } from "#properties/cases/case.ts"
import { change, counted, manual, own, patchStatus, range, running, slowToStop } from "#properties/cases/objects.ts"
import type { Counts } from "#properties/cases/outcomes.ts"

const noRestart = { restartPolicy: "Never" }
export const idle = manual(noRestart)
export const runsOn = running({ kind: "server" }, noRestart)
export const lingers = { ...slowToStop, ...noRestart }

export const job = (spec: Fields = {}, podSpec: Fields = idle, metadata: Fields = {}): SessionStep =>
  create(
    "jobs",
    named("work", { spec: { template: { metadata: { labels: labelled("work") }, spec: podSpec }, ...spec } }, metadata)
  )

export const indexKey = "batch.kubernetes.io/job-completion-index"
export const activePods = kept(
  "pods",
  list("pods", { labelSelector: "app=work", fieldSelector: "status.phase=Pending" })
)
export const podsOfIndex = (index: number): SessionStep =>
  kept("pods", list("pods", { labelSelector: `${indexKey}=${index}`, fieldSelector: "status.phase=Pending" }))

export const exited = (name: string, exitCode: number): Fields => ({
  name,
  image: "web:1",
  imageID: "",
  ready: false,
  restartCount: 0,
  state: { terminated: { exitCode } }
})
export const exit = (exitCode: number, index = 0, rest: Fields = {}): SessionStep => {
  const phase = exitCode === 0 ? "Succeeded" : "Failed"
  return patchStatus("pods", nthPod(index), { phase, containerStatuses: [exited("main", exitCode)], ...rest })
}
/** That many active pods end with this code. */
export const ending = (exitCode: number, count = 1): Steps => [
  activePods,
  ...range(count).map((index) => exit(exitCode, index))
]
export const indexEnding = (index: number, exitCode: number): Steps => [podsOfIndex(index), exit(exitCode)]

export const withCondition = (type: string, reason?: string): Counts =>
  counted("jobs", 1, { status: { conditions: [{ type, status: "True", ...(reason && { reason }) }] } })
export const withStatus = (status: Fields): Counts => counted("jobs", 1, { status })
export const complete = withCondition("Complete")
export const three = { completions: 3, parallelism: 3 }
export const indexed = { ...three, completionMode: "Indexed" }

export const onCodes = (action: string, operator: string, rest: Fields = {}): Fields => ({
  action,
  onExitCodes: { operator, values: [1, 42], ...rest }
})
export const policyOf = (...rules: ReadonlyArray<Fields>): Fields => ({ podFailurePolicy: { rules } })
export const onDisruption = (action: string): Fields => ({ action, onPodConditions: [{ type: "DisruptionTarget" }] })
export const ruled = (name: string, policy: Fields, when: Steps, ends: Counts): Situation => ({
  name,
  given: [job(policy)],
  when,
  ends
})

export const editJob = (spec: Fields): SessionStep => change("jobs", "work", spec)
export const trackingFinalizer = "batch.kubernetes.io/job-tracking"
export const tracked = (count: number): Counts =>
  counted("pods", count, { metadata: { finalizers: [trackingFinalizer] } })
export const withInit = (spec: Fields): Fields => ({ ...spec, initContainers: [container({ name: "init" })] })

export const longAgo = "2020-01-01T00:00:00Z"

export const ownSelector = { manualSelector: true, selector: { matchLabels: labelled("work") } }

export const farAhead = "2100-01-01T00:00:00Z"
export const failureCount = "batch.kubernetes.io/job-index-failure-count"
export const ignoredCount = "batch.kubernetes.io/job-index-ignored-failure-count"

export const stray = (name: string, metadata: Fields = {}, spec: Fields = idle): SessionStep =>
  createPod(name, spec, { labels: labelled("work"), ...metadata })
export const endedAt = (name: string, exitCode: number, finishedAt: string): Fields => ({
  ...exited(name, exitCode),
  state: { terminated: { exitCode, finishedAt } }
})
export const endedStray = (name: string, exitCode: number, finishedAt: string, annotations: Fields = {}): Steps => [
  stray(name, { annotations }),
  patchStatus("pods", name, {
    phase: exitCode === 0 ? "Succeeded" : "Failed",
    containerStatuses: [endedAt("main", exitCode, finishedAt)]
  })
]
export const withoutKubelet = { ...idle, nodeName: own("node"), tolerations: [{ operator: "Exists" }] }
