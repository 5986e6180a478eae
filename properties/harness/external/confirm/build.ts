/** Builds the adapters of a whole cluster. */
import { existsSync, linkSync, mkdirSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { Effect } from "effect"
import { requireIsolation } from "#properties/harness/external/adapters/isolation.ts"
import { adapterPackage } from "#properties/harness/external/adapters/module.ts"
import { adapters, apiServerAdapter } from "#properties/harness/external/adapters/table.ts"
import { cachePath, type GoEnvironment } from "#properties/harness/external/go/cache.ts"
import { overlayFor } from "#properties/harness/external/go/overlay.ts"
import { inCache, runGo } from "#properties/harness/external/go/toolchain.ts"
import { buildAdapter, type Progress } from "#properties/harness/external/adapter-program.ts"
import type { Kubernetes } from "#properties/harness/external/on-kubernetes/commands.ts"
import { BadInput } from "#properties/harness/engine/files/bad-input.ts"

/** Asking Go whether a binary is current takes seconds for each, so the binaries are kept by all that decides them. */
const directoryFor = (adapterPath: string): Effect.Effect<string, BadInput> =>
  Effect.gen(function* () {
    const go = { program: "go", directory: adapterPath, variables: {} }
    const settings = (yield* runGo(go, ["env", "-json", "GOROOT", "GOVERSION", "GOFLAGS"])).join("")
    const { GOROOT, GOVERSION } = JSON.parse(settings) as GoEnvironment
    const overlay = overlayFor(GOROOT, GOVERSION)
    return cachePath("kubernetes", [adapterPath, settings, "files" in overlay ? [...overlay.files] : []])
  })

const requireGo: Effect.Effect<unknown, BadInput> = Effect.mapError(
  runGo({ program: "go", directory: tmpdir(), variables: {} }, ["version"]),
  ({ message }) =>
    new BadInput({
      message: `Plimsoll builds the real Kubernetes with Go 1.26 or newer (https://go.dev/dl): ${message}`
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
    const { label, path } = yield* adapterPackage(apiServerAdapter, {})
    const directory = yield* directoryFor(path)
    const all = [apiServerAdapter, ...Object.values(adapters).filter((adapter) => adapter !== undefined)]
    for (const [index, adapter] of all.entries()) {
      const kept = join(directory, adapter.directory)
      if (existsSync(kept)) continue
      const show: Progress = (done, text) => progress((index + done) / all.length, text)
      const { binary } = yield* buildAdapter(adapter, {}, show, {
        beforeLongWork,
        coverPackages: adapter.coverPackages
      })
      yield* inCache(() => {
        mkdirSync(directory, { recursive: true })
        if (!existsSync(kept)) linkSync(binary, kept)
      })
    }
    return { label: label.replace(" v", " "), directory }
  })
