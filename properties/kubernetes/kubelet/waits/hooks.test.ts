/** The request of a hook goes to whichever container of the pod has the port. */
import { expect, it } from "vitest"
import { readSavedInput, runInputOf } from "#harness/saved/stored.ts"
import { run } from "#harness/run.ts"
import { properties } from "#properties/kubernetes/all.ts"
import { Monitors } from "#harness/checks/monitors.ts"

it("a termination may wait for a postStart hook only if the container that has its port hangs", () => {
  const file = "traces/regressions/hook-reaches-other-container.json"
  const lines = []
  run(runInputOf(readSavedInput(file).input, file), { properties: [], record: (line) => void lines.push(line) })
  const isOfMain = ({ name, pod, type }) => type === "container.created" && pod === "pod-0" && name === "main"
  const violationWith = (changes) => {
    const changed = structuredClone(lines)
    Object.assign(changed.find(({ event }) => isOfMain(event)).event.program, changes)
    const monitors = new Monitors(properties.filter(({ id }) => id === "kubelet.pod-handled-promptly"))
    return changed.flatMap((line) => monitors.onEvent([line]))[0]?.message
  }
  expect(violationWith({})).toBeUndefined()
  expect(violationWith({ hangAfter_ms: undefined })).toContain("has not got SIGTERM")
  expect(violationWith({ ports: [81] })).toContain("has not got SIGTERM")
})
