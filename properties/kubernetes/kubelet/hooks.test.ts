/** Which process crashes end a postStart hook and let the next container start. Uses synthetic traces. */
import { expect, it } from "vitest"
import { properties } from "#properties/kubernetes/all.ts"
import { broken, Commits, type Given, named, podOf } from "#properties/testing/history.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"

const containers = [{ name: "main", lifecycle: { postStart: { sleep: { seconds: 10 } } } }, { name: "side" }]
const starts = (at_ms: number, name: string) => ["created", "started"].map((what): Given =>
  [at_ms, "container-runtime/n", { type: `container.${what}`, podUid: "u", pod: "p", name, program: {} }, name])
const afterCrashOf = (process: string) =>
  broken(named(properties, "kubelet.post-start-blocks-starts"), [
    new Commits().put(0, "pods", podOf("p", "u", { nodeName: "n", containers })),
    ...starts(0, "main"), [1_000, "machine/n", { type: "process.crashed", process }],
    ...starts(2_000, "side")
  ])

it.each(["kubelet/n", "container-runtime/n"])("a hook ends with a crash of %s", (process) =>
  expect(afterCrashOf(process)).toBeUndefined())
it.each(["kube-proxy/n", "kubelet/m"])("a hook survives a crash of %s", (process) =>
  expectNearMiss("process-restart", afterCrashOf(process))
    .toContain("before another container's postStart hook finished"))
