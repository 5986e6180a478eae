/** plimsoll check --without: drives real components with generated workloads and faults, and checks them. */
import { availableParallelism } from "node:os"
import { Effect } from "effect"
import { bothReplaced, type Replaced } from "#model/events/replaceable.ts"
import { properties as builtIn } from "#properties/all.ts"
import { scriptChecks } from "#properties/harness/application/checks.ts"
import { type Choice, select } from "#properties/harness/check/selection.ts"
import { ComponentCampaign, type Plan } from "#properties/harness/modes/component/campaign.ts"
import { withConformancePage } from "#properties/harness/modes/component/conformance.ts"
import { findingsOf } from "#properties/harness/modes/component/counterexample.ts"
import type { ComponentFlags } from "#properties/harness/modes/component/flags.ts"
import { type GivenRun, readGivenRun } from "#properties/harness/modes/component/given.ts"
import { type Cast, loadProperties, Player, profileNames } from "#properties/harness/modes/component/player.ts"
import { componentReport } from "#properties/harness/modes/component/report.ts"
import { playerFor } from "#properties/harness/modes/component/worker.ts"
import type { ModeContext } from "#properties/harness/modes/mode.ts"
import { clockOf, hasVirtualBinary, type Program, withProgram } from "#properties/harness/modes/program.ts"
import { randomSeed } from "#properties/harness/modes/shared-flags.ts"
import { blameUser, loadChoice } from "#properties/harness/modes/user-properties.ts"
import { requirePosix } from "#properties/harness/processes/posix.ts"
import { describeFileError } from "#properties/harness/read/files/bad-input.ts"
import { shardOf } from "#properties/harness/read/shard.ts"
import { BadInput, probeDirectory } from "#properties/harness/report/outcome.ts"
import { warn } from "#properties/harness/report/output-directory.ts"
import type { Report } from "#properties/harness/report/report.ts"
import { componentNamed } from "#properties/harness/serve/without.ts"
import type { Property } from "#properties/property.ts"
import { externalOnly } from "#properties/replaced.ts"

/** Throws BadInput. */
const commandsIn = (words: ReadonlyArray<string>, replaced: Replaced): Cast["commands"] => {
  if (replaced !== bothReplaced) return [words]
  const separator = words.indexOf("--")
  if (separator > 0 && separator < words.length - 1 && separator === words.lastIndexOf("--")) {
    return [words.slice(0, separator), words.slice(separator + 1)]
  }
  throw new BadInput({ message: `--without ${replaced} needs two commands: -- SCHEDULER… -- CONTROLLER-MANAGER…` })
}

/** Throws BadInput. */
const checkFlags = (flags: ComponentFlags, replaced: Replaced): void => {
  const refuse = (message: string): never => {
    throw new BadInput({ message })
  }
  if (flags.command.length === 0 && flags.go === undefined) {
    refuse(`--without ${flags.without} needs the command that takes its place, after --`)
  }
  if (flags.shard !== undefined && flags.seed === undefined) {
    refuse("--shard needs --seed N: all shards of a campaign use the same seed")
  }
  const unknown = flags.require.find((name) => !profileNames.some((profile) => profile === name))
  if (unknown !== undefined) refuse(`--require ${unknown}: expected one of ${profileNames.join(", ")}`)
  if (replaced !== bothReplaced) return
  if (flags.go !== undefined) refuse("--go builds one program; build each of the two with `plimsoll build`")
  const virtualBinaries = commandsIn(flags.command, replaced).filter(hasVirtualBinary)
  if (flags.clock === undefined && virtualBinaries.length === 1) {
    refuse(`two processes share one clock, but only ${virtualBinaries[0]![0]} was built with \`plimsoll build\``)
  }
}

/** The properties that the runs check, before --only and --skip. */
const propertiesFor = (given: GivenRun | undefined, own: Choice): ReadonlyArray<Property> => {
  const script = given?.input.script
  const ofRun = script === undefined ? select(builtIn, own).all : scriptChecks(script, own).properties
  return [...ofRun, ...externalOnly]
}

const jobsOf = ({ jobs, minutes, runs }: ComponentFlags, { clock }: Cast, given: GivenRun | undefined): number => {
  if (jobs !== undefined) return jobs
  const isSingleRun = given !== undefined && runs === undefined && minutes === undefined
  return clock === "real" || isSingleRun ? 1 : Math.min(availableParallelism(), runs ?? Infinity)
}

export const checkComponent = async (flags: ComponentFlags, context: ModeContext): Promise<Report> => {
  requirePosix("--without")
  const replaced = componentNamed(flags.without!)
  checkFlags(flags, replaced)
  const shard = shardOf(flags.shard)
  const given = readGivenRun(flags)
  const seed = flags.seed ?? given?.input.seed ?? randomSeed()
  const modules = given?.scenario?.modules ?? (flags.properties === undefined ? [] : [flags.properties])
  const own = await loadProperties(modules)
  const { only = [], skip = [] } = given?.scenario?.filter ?? {}
  const filter = await loadChoice({ only: [...only, ...flags.only], skip: [...skip, ...flags.skip] })
  const properties = propertiesFor(given, own)
  const selected = select(properties, filter).ids
  const optional = new Map(
    properties.flatMap(({ id, profile }) =>
      profile === undefined || flags.require.includes(profile) ? [] : [[id, profile]]
    )
  )
  probeDirectory(context.out.path)

  const check = (program: Program): Promise<Report> =>
    Effect.gen(function* () {
      const clock = clockOf(program)
      if (flags.selfCheck && clock === "real") warn("--self-check has no effect in real time")
      const commands = commandsIn(program.command, replaced)
      const cast: Cast = { replaced, clock, commands, modules, turn_max_ms: flags.turnSeconds * 1_000 }
      // --minutes does not count a build.
      const began_ms = flags.go === undefined ? context.began_ms : performance.now()
      const plan: Plan = {
        flags,
        cast,
        given,
        seed,
        shard,
        selected,
        optional,
        began_ms,
        jobs: jobsOf(flags, cast, given)
      }
      const play = yield* playerFor(cast, own, plan.jobs)
      const tally = yield* Effect.promise(() => new ComponentCampaign(plan, play, context).run())
      const wall_ms = Math.round(performance.now() - began_ms)
      const { failures } = tally
      blameUser(
        failures.map(({ broken }) => broken),
        own
      )
      const players = { play, local: new Player(cast, own) }
      const findings = yield* Effect.promise(() => findingsOf(failures, plan, players, context))
      const choice = { ...filter, ...own }
      const checked = { plan, program, tally, findings, properties, choice, wall_ms }
      return withConformancePage(componentReport(checked, context), checked, context)
    }).pipe(Effect.scoped, Effect.runPromise)

  return withProgram(flags, context, check).catch((error: NodeJS.ErrnoException) => {
    if (error.syscall === undefined) throw error
    throw new BadInput({ message: `cannot write to ${context.out.path}: ${describeFileError(error)}` })
  })
}
