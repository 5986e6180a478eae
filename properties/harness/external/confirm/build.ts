/** Builds the adapters of a whole cluster. */
import { tmpdir } from "node:os"
import { Effect } from "effect"
import { requireIsolation } from "#properties/harness/external/adapters/isolation.ts"
import { keptDirectory } from "#properties/harness/external/adapters/kept-binaries.ts"
import { adapterPackage } from "#properties/harness/external/adapters/module.ts"
import { adapters, apiServerAdapter } from "#properties/harness/external/adapters/table.ts"
import { runGo } from "#properties/harness/external/go/toolchain.ts"
import { buildAdapter, type Progress } from "#properties/harness/external/adapter-program.ts"
import type { Kubernetes } from "#properties/harness/external/on-kubernetes/commands.ts"
import { BadInput } from "#properties/harness/engine/files/bad-input.ts"

const requireGo: Effect.Effect<unknown, BadInput> = Effect.mapError(
  runGo({ program: "go", directory: tmpdir(), variables: {} }, ["version"]),
  ({ message }) =>
    new BadInput({
      message: `Plimsoll builds the real Kubernetes with Go 1.27 or newer (https://go.dev/dl): ${message}`
    })
)

/** The binaries have the counters that `--without` gives them, so that Go compiles each package once for both. */
export const buildKubernetes = (
  progress: Progress,
  beforeLongWork: () => void = () => {}
): Effect.Effect<Kubernetes, BadInput> =>
  Effect.gen(function* () {
    yield* requireGo
    yield* requireIsolation("kubelet")
    const all = [apiServerAdapter, ...Object.values(adapters).filter((adapter) => adapter !== undefined)]
    for (const [index, adapter] of all.entries()) {
      const show: Progress = (done, text) => progress((index + done) / all.length, text)
      yield* buildAdapter(adapter, {}, show, { beforeLongWork, coverPackages: adapter.coverPackages })
    }
    const main = yield* adapterPackage(apiServerAdapter, {})
    return { label: main.label.replace(" v", " "), directory: yield* keptDirectory(main) }
  })
