/** Reads the world that plimsoll.yaml gives a controller, and builds the Go packages of its servers. */
import { copyFileSync } from "node:fs"
import { dirname, join, resolve } from "node:path"
import { Effect, type Scope } from "effect"
import { buildGo } from "#harness/external/go/build.ts"
import type { ControllerFlags } from "#harness/modes/controller/flags.ts"
import { readSettings } from "#harness/manifests/settings.ts"
import type { ModeContext } from "#harness/options/mode.ts"
import { clockOf, type Program } from "#harness/external/program.ts"
import { defaultWorld, type GivenServer, type WorldPlan } from "#harness/manifests/world-settings.ts"
import { temporaryDirectory } from "#harness/processes/temporary-directory.ts"
import { BadInput } from "#harness/files/bad-input.ts"

type WorldFlags = Pick<ControllerFlags, "config" | "world">

const withCommand = (
  server: GivenServer,
  config: string,
  { progress }: ModeContext
): Effect.Effect<WorldPlan["servers"][number], BadInput, Scope.Scope> =>
  Effect.gen(function* () {
    const { args = [], go } = server
    if (go === undefined) return server
    const target = go.startsWith(".") ? resolve(dirname(config), go) : go
    const { binary, unsupported } = yield* buildGo(target, (done, text) => progress.update(done, text))
    if (unsupported !== undefined)
      return yield* new BadInput({ message: `${config}: the server ${go}: ${unsupported}` })
    const copy = join(yield* temporaryDirectory("build"), "server")
    copyFileSync(binary, copy)
    return { ...server, command: [copy, ...args] }
  })

/** Throws BadInput. */
export const givenWorld = ({ config, world: name = defaultWorld.name }: WorldFlags): WorldPlan => ({
  ...defaultWorld,
  ...(config !== undefined && readSettings(config).world),
  name
})

/** In real time a controller has the host's network, and no server of the settings runs. */
export const withBuiltServers = (
  world: WorldPlan,
  { config }: WorldFlags,
  program: Program,
  context: ModeContext
): Effect.Effect<WorldPlan, BadInput, Scope.Scope> => {
  if (clockOf(program) === "real") return Effect.succeed(world)
  const built = Effect.forEach(world.servers, (server) => withCommand(server, config!, context))
  return Effect.map(built, (servers) => ({ ...world, servers }))
}
