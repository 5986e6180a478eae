/** The matrix of waits in both directions: a kubelet may wait, and may not idle once its wait has ended. */
import { Duration, Effect } from "effect"
import { expect, it } from "vitest"
import type { Awaited, Parts } from "#impl/kubelet/parts.ts"
import { judging } from "#harness/options/checks.ts"
import { run } from "#harness/run.ts"
import { cells, inputOf, rows } from "#properties/testing/wait-matrix.ts"
import { sampleOf } from "#properties/testing/sample.ts"
import { expectNearMiss } from "#properties/testing/near-miss.ts"

const { options } = judging()
const minute_ms = 60_000

it.each(sampleOf(cells, 7))("the wait $wait holds with the event $event", ({ input }) => {
  const { broken, verdict } = run(input, options)
  expect(broken?.message).toBeUndefined()
  expect(verdict).toBe("held")
})

/** The kubelet idles for a minute after each wait of this kind that has taken any time. */
const idlingAfter =
  (kind: Awaited): Parts["awaits"] =>
  (awaited, wait) =>
    Effect.gen(function* () {
      const [duration, result] = yield* Effect.timed(wait)
      if (awaited === kind && Duration.toMillis(duration) > 0) yield* Effect.sleep(minute_ms)
      return result
    })

const missedDeadlines: Readonly<Record<string, string>> = {
  "post-start": "kubelet.status-reported-promptly",
  "sidecar-post-start": "kubelet.container-started-promptly",
  "static-post-start": "kubelet.mirror-pod-running-promptly",
  "pre-stop": "kubelet.pod-handled-promptly",
  "pre-stop-for-probe": "kubelet.liveness-failure-kills",
  stop: "kubelet.pod-handled-promptly",
  "stop-for-probe": "kubelet.container-started-promptly",
  "stop-for-image": "kubelet.status-reported-promptly",
  pull: "kubelet.container-started-promptly",
  mount: "kubelet.container-started-promptly",
  preemption: "kubelet.static-pods-start-without-api",
  predecessor: "kubelet.static-pods-start-without-api"
}

const violationAfterIdling = (name: string) => {
  const row = rows[name]
  const properties = options.properties.filter(({ id }) => id === missedDeadlines[name])
  const input = { ...inputOf(row), safety_ms: 240_000 }
  return run(input, { properties, parts: { kubelet: { awaits: idlingAfter(row.awaited) } } }).broken
}

it.each(Object.keys(rows).filter((name) => name !== "stop"))(
  "a kubelet that idles for a minute after the wait %s misses a deadline",
  (name) => expect(violationAfterIdling(name)).toMatchObject({ id: missedDeadlines[name] })
)

it("a kubelet that idles for a minute after a container has stopped misses a deadline", () => {
  expectNearMiss("stop-in-progress", violationAfterIdling("stop")).toMatchObject({ id: missedDeadlines.stop })
})
