/**
 * Reads from a controller's source the annotations that it looks at, and the constants that it compares fields with.
 */
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { Effect } from "effect"
import type { Built } from "#harness/external/go/build.ts"
import { buildOwn, runGo } from "#harness/external/go/toolchain.ts"
import { temporaryDirectory } from "#harness/processes/temporary-directory.ts"
import type { BadInput } from "#harness/files/bad-input.ts"

type Constants = Readonly<Record<string, ReadonlyArray<string | number>>>

export interface SourceHints {
  /** By the key of each annotation that the source reads and never writes: the values that it is compared with. */
  readonly annotations: Constants
  /** By the JSON name of a field. A name that many types have follows that of its parent, as "storage.type". */
  readonly constants: Constants
}

export const noHints: SourceHints = { annotations: {}, constants: {} }

export const sourceHints = ({ go, packages }: Pick<Built, "go" | "packages">): Effect.Effect<SourceHints, BadInput> =>
  Effect.gen(function* () {
    const program = yield* buildOwn(go, "source-hints", [])
    const list = join(yield* temporaryDirectory("build"), "files.json")
    writeFileSync(
      list,
      JSON.stringify(packages.flatMap(({ directory, files }) => files.map((name) => join(directory, name))))
    )
    const lines = yield* runGo({ ...go, program }, [list])
    return JSON.parse(lines.join("")) as SourceHints
  }).pipe(Effect.scoped)
