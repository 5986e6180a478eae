import { expect, it } from "vitest"
import { properties } from "#properties/kubernetes/all.ts"
import { Monitors } from "#harness/checks/monitors.ts"
import { runOf } from "#properties/testing/kubelet-run.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"

const id = "kubelet.preemption-victims-minimal"
const requesting = (cpu) => ({ containers: [{ name: "main", image: "web:1", resources: { requests: { cpu } } }] })

it("a kubelet may preempt a pod for a second after its deletion, but no longer", () => {
  const critical = { at_ms: 30_000, type: "manifest.write", name: "agent", node: "worker-1", spec: requesting("3") }
  const events = runOf({ p: requesting("2") }, 60_000, [], [critical])
  const [preempted] = events("podWorker.preempted")
  const stored = events("object.updated", "pods").findLast(
    ({ entity, seq }) => entity === preempted.event.victims[0] && seq < preempted.seq
  )

  /** The informer's reports are left out, so the exemption depends only on the age of the deletion. */
  const afterDeletion = (before_ms) => {
    const earlier = events.lines.filter(({ event, seq }) => seq < preempted.seq && event.type !== "reflector.reported")
    const revision = earlier.findLast(({ event }) => event.type.startsWith("object.")).event.revision + 1
    const { at_ms, seq } = preempted
    const deletion = { ...stored, at_ms, seq, event: { ...stored.event, type: "object.deleted", revision } }
    const monitors = new Monitors(properties.filter((property) => property.id === id))
    const lines = [...earlier, deletion, { ...preempted, at_ms: at_ms + before_ms, seq: seq + 1 }]
    const broken = lines.flatMap((line) => monitors.onEvent([line]))
    return broken[0]?.message ?? Object.keys(monitors.cases[id].exempted).join()
  }
  expect(afterDeletion(900)).toBe("recent-change")
  expectNearMiss("recent-change", afterDeletion(1_100)).toContain("expected []")
})
