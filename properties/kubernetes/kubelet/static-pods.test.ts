/** When and how often a mirror pod's status may regress if its static pod starts over with the same uid. */
import { describe, expect, it } from "vitest"
import { mirrorKey } from "#model/objects/pod/static.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { broken, Commits, type Given, named, podOf } from "#properties/testing/history.ts"

const started = { type: "podWorker.started", namespace: "kube-system", pod: "agent-n", isStatic: true }
const terminating = { type: "podWorker.terminating", grace_s: 30, reason: "removed" }
const forgotten = { type: "podWorker.forgotten" }

/** `back`: the mirror pod's status returns to its initial value. */
type Step = object | "back"
const says = (name: string, reached: object, first: object) => (...steps: ReadonlyArray<Step>) => {
  const commits = new Commits()
  const shown = (status: object): Given =>
    commits.put(0, "pods", podOf("agent-n", "mirror", { nodeName: "n" }, status, { annotations: { [mirrorKey]: "u" } }))
  return broken(named(properties, name), [started, ...steps].flatMap((step): ReadonlyArray<Given> =>
    step === "back" ? [shown(reached), shown(first)] : [[0, "kubelet/n", step, "u"]]))
}
const restarted = (restartCount: number) =>
  ({ containerStatuses: ["main", "side"].map((name) => ({ name, restartCount, state: {} })) })

describe.each([
  ["its phase", says("pod.phase-monotonic", { phase: "Running" }, {}),
    "from Running to Pending"],
  ["its restarts", says("kubelet.restart-count-monotonic", restarted(2), restarted(0)),
    "from 2 to 0"]
])("a mirror pod and %s", (_, after, complaint) => {
  it("may regress when the pod starts over, whether or not its termination completed", () => {
    expect(after(terminating, forgotten, started, "back")).toBeUndefined()
    expect(after(terminating, started, "back")).toBeUndefined()
  })
  it("may not regress after a mere kubelet restart, before the pod starts over, or twice", () => {
    expect(after(started, "back")).toContain(complaint)
    expect(after(terminating, "back")).toContain(complaint)
    expect(after(terminating, forgotten, "back")).toContain(complaint)
    expect(after(terminating, forgotten, started, "back", started, "back")).toContain(complaint)
  })
})
