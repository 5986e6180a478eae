import { expect, it } from "vitest"
import { createActor } from "xstate"
import { charts } from "#model/kube-proxy.ts"

/** Whether the chart accepts these syncs, each after a change. */
const accepts = (...syncs: ReadonlyArray<readonly [clock_ms: number, began: object]>): boolean => {
  const actor = createActor(charts["kube-proxy.proxier"], { input: undefined }).start()
  actor.send({ type: "proxier.initialized", clock_ms: 0 } as never)
  return syncs.every(([clock_ms, began]) => {
    actor.send({ type: "proxier.syncBegan", clock_ms, ...began } as never)
    const isSyncing = actor.getSnapshot().matches({ rules: "syncing" })
    for (const type of ["proxier.synced", "proxier.changed"]) actor.send({ type, clock_ms } as never)
    return isSyncing
  })
}
const [full, partial] = [{ full: true }, { full: false }]

it("the second sync may follow the first at once, but the third waits for minSyncPeriod", () => {
  expect(accepts([0, full], [10, partial], [1_010, partial])).toBe(true)
  expect(accepts([0, full], [10, partial], [20, partial])).toBe(false)
})

it("a full sync comes early only if it is forced, and is omitted only in a large cluster", () => {
  expect([accepts([0, full], [5_000, full]), accepts([0, full], [5_000, { ...full, forced: true }])])
    .toEqual([false, true])
  const after = (began: object) => accepts([0, full], [4_000_000, began])
  expect([after(partial), after({ ...partial, largeCluster: true })]).toEqual([false, true])
})
