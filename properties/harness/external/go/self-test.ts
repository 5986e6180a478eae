/** Decides whether a release of Go with which Plimsoll was not tested may have virtual time. */
import { Effect } from "effect"
import { buildOwn, type Invocation } from "#harness/external/go/toolchain.ts"
import { runAlone } from "#harness/external/virtual-time/run-alone.ts"

const seeds = [1, 1, 1, 2]

/** Returns what is wrong, or undefined if one seed gives one run and another seed another. */
export const selfTestFailure = (go: Invocation, overlayFlag: string): Effect.Effect<string | undefined> =>
  Effect.gen(function* () {
    const binary = yield* buildOwn(go, "self-test", [overlayFlag])
    const runs = yield* Effect.forEach(seeds, (seed) => runAlone({ command: [binary], seed }))
    const failed = runs.find(({ how }) => how !== "with code 0")
    if (failed !== undefined) return `the self-test failed: ${failed.lines[0] ?? failed.how ?? "it did not end"}`
    const outputs = runs.map(({ lines }) => lines.join("\n"))
    if (new Set(outputs.slice(0, -1)).size > 1) return "one seed gave two different runs of the self-test"
    return outputs.at(-1) === outputs[0] ? "two seeds gave the same run of the self-test" : undefined
  }).pipe(Effect.catch(({ message }) => Effect.succeed(`the self-test cannot be built: ${message}`)))
