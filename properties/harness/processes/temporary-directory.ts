/** A private directory that is removed with its scope, and also if Plimsoll is killed. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { resolve } from "node:path"
import { Effect, Exit, Scope } from "effect"
import { startWatchdog } from "#harness/processes/watchdog.ts"
import { BadInput, describeFileError } from "#harness/files/bad-input.ts"

/** The first attempt fails if a child process that is being killed still creates a file. */
const removal = 'rm -rf -- "$1" || { sleep 1; rm -rf -- "$1"; }'

const writeFailure = (error: unknown): BadInput =>
  new BadInput({ message: `cannot write to ${tmpdir()}: ${describeFileError(error)}; set TMPDIR to another` })

/** Returns the absolute path of a new directory whose name starts with plimsoll-PURPOSE. */
export const temporaryDirectory = (purpose: string): Effect.Effect<string, BadInput, Scope.Scope> =>
  Effect.gen(function* () {
    const directory = yield* Effect.try({
      try: () => mkdtempSync(resolve(tmpdir(), `plimsoll-${purpose}-`)),
      catch: writeFailure
    })
    const cancelWatchdog = startWatchdog(removal, directory)
    yield* Effect.addFinalizer(() =>
      Effect.sync(() => {
        rmSync(directory, { recursive: true, force: true, maxRetries: 2 })
        cancelWatchdog()
      })
    )
    return directory
  }).pipe(Effect.uninterruptible)

/** Returns the path of a private file with this text, in a temporary directory of its own. */
export const temporaryFile = (name: string, text: string): Effect.Effect<string, BadInput, Scope.Scope> =>
  Effect.gen(function* () {
    const file = resolve(yield* temporaryDirectory(name), name)
    yield* Effect.try({ try: () => writeFileSync(file, text, { mode: 0o600 }), catch: writeFailure })
    return file
  })

/** `work` gets a function that creates such a directory when it is first called. It is removed after the work. */
export const withTemporaryDirectory = async <A>(
  purpose: string,
  work: (directory: () => string) => Promise<A>
): Promise<A> => {
  const scope = Scope.makeUnsafe()
  let path: string | undefined
  try {
    return await work(() => (path ??= Effect.runSync(Scope.provide(temporaryDirectory(purpose), scope))))
  } finally {
    await Effect.runPromise(Scope.close(scope, Exit.void))
  }
}
