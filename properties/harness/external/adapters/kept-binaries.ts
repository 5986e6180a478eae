/**
 * Keeps the binaries of released components between commands. Go needs several seconds to find that one such binary is
 * current, so the name of their directory is a hash of everything that decides their bytes.
 */
import { dirname } from "node:path"
import { Effect } from "effect"
import type { AdapterPackage } from "#harness/external/adapters/module.ts"
import { adapters } from "#harness/external/adapters/table.ts"
import { cachePath, type GoEnvironment } from "#harness/external/go/cache.ts"
import { overlayFor } from "#harness/external/go/overlay.ts"
import { runGo } from "#harness/external/go/toolchain.ts"
import type { BadInput } from "#harness/files/bad-input.ts"

const goSettings = ["GOROOT", "GOVERSION", "GOFLAGS", "GOEXPERIMENT", "CGO_ENABLED"]

/** All adapters of one module get the same directory. The module's path already has a hash of its files. */
export const keptDirectory = ({ path }: AdapterPackage): Effect.Effect<string, BadInput> =>
  Effect.gen(function* () {
    const go = { program: "go", directory: path, variables: {} }
    const settings = (yield* runGo(go, ["env", "-json", ...goSettings])).join("")
    const { GOROOT, GOVERSION } = JSON.parse(settings) as GoEnvironment
    const overlay = overlayFor(GOROOT, GOVERSION)
    const covered = Object.values(adapters).map((adapter) => adapter?.coverPackages)
    return cachePath("kubernetes", [dirname(path), settings, "files" in overlay ? [...overlay.files] : [], covered])
  })
