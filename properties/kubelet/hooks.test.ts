/** Which process crashes end a postStart hook and let the next container start. Uses synthetic traces. */
import { expect, it } from "vitest"
import { properties } from "#properties/all.ts"
import { broken, Commits, named, podOf } from "#properties/testing/history.ts"

const containers = [{ name: "main", lifecycle: { postStart: { sleep: { seconds: 10 } } } }, { name: "side" }]
const started = (name: string) => ({ type: "container.started", podUid: "u", pod: "p", name })
const afterCrashOf = (process: string) =>
  broken(named(properties, "kubelet.post-start-blocks-starts"), [
    new Commits().put(0, "pods", podOf("p", "u", { nodeName: "n", containers })),
    [0, "container-runtime/n", started("main"), "c1"], [1_000, "machine/n", { type: "process.crashed", process }],
    [2_000, "container-runtime/n", started("side"), "c2"]
  ])

it.each(["kubelet/n", "container-runtime/n"])("a hook ends with a crash of %s", (process) =>
  expect(afterCrashOf(process)).toBeUndefined())
it.each(["kube-proxy/n", "kubelet/m"])("a hook survives a crash of %s", (process) =>
  expect(afterCrashOf(process)).toContain("before another container's postStart hook finished"))
