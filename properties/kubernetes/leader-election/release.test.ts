/** ReleaseOnCancel after a failed renewal, and the Leases that the chart accepts. */
import { Effect } from "effect"
import { expect, it } from "vitest"
import { ofType, runScript } from "#properties/testing/scripted-cluster.ts"

it("a scheduler that cannot renew tries to release its Lease before it exits; a controller manager does not", () => {
  // The API server resumes at 39 s, after the renew deadline, while the scheduler waits for its release.
  const lines = runScript({ until_ms: 60_000,
    faults: [{ id: 1, at_ms: 25_000, type: "process.pause", process: "api-server/0", duration_ms: 14_000 }] })
  const eventsOf = (lease: string) => lines.filter(({ chart, entity, at_ms }) =>
    chart === "leader-election.elector" && entity === lease && at_ms > 25_000).map(({ event }) => event.type)
  expect(eventsOf("kube-scheduler").slice(0, 2)).toEqual(["elector.renewFailed", "elector.gaveUp"])
  expect(eventsOf("kube-controller-manager").slice(0, 2)).toEqual(["elector.renewFailed", "elector.lost"])
  expect(ofType(lines, "elector.lost", "kube-scheduler")[0]!.at_ms).toBeGreaterThanOrEqual(39_000)
})

it("a Lease may be created without a holder, and updated without getting one", () => {
  const lines = runScript({ until_ms: 21_000, calls: (api) => Effect.andThen(
    api.create("leases",
      { apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata: { name: "own", namespace: "default" } }),
    api.patch("leases", "default", "own", { metadata: { labels: { a: "b" } } })) })
  expect(lines.filter(({ chart, state }) => chart === "leader-election.lease" && state === "free")).toHaveLength(2)
})
