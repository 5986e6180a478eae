/** Builds the adapters of a whole cluster. */
import { tmpdir } from "node:os"
import { Effect } from "effect"
import { requireIsolation } from "#harness/external/adapters/isolation.ts"
import { keptDirectory } from "#harness/external/adapters/kept-binaries.ts"
import { adapterPackage } from "#harness/external/adapters/module.ts"
import { adapters, apiServerAdapter } from "#harness/external/adapters/table.ts"
import { runGo } from "#harness/external/go/toolchain.ts"
import { buildAdapter, type Progress } from "#harness/external/adapter-program.ts"
import type { Kubernetes } from "#harness/external/on-kubernetes/commands.ts"
import { BadInput } from "#harness/files/bad-input.ts"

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
