/** The steps that create a Job, and that end its pods without a kubelet. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  create,
  type Fields,
  kept,
  labelled,
  list,
  named,
  nthPod,
  type Steps
} from "#properties/harness/engine/generators/sessions/steps.ts"
import { manual, patchStatus, range, running, slowToStop } from "#properties/harness/engine/suite/objects.ts"

export const never = { restartPolicy: "Never" }
export const idle = manual(never)
export const runsOn = running({ kind: "server" }, never)
export const lingers = { ...slowToStop, ...never }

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

const exited = (name: string, exitCode: number): Fields => ({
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
