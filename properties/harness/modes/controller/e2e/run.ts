/** plimsoll e2e: installs a controller in the simulated cluster, and runs its own tests there. */
import { constants } from "node:os"
import { Deferred, Effect, Exit, type Scope } from "effect"
import { conductProperties } from "#harness/modes/controller/e2e/conduct.ts"
import type { E2eFlags } from "#harness/modes/controller/e2e/flags.ts"
import { readE2eInput, wordsOf } from "#harness/modes/controller/e2e/input.ts"
import { install } from "#harness/modes/controller/e2e/install.ts"
import { e2eReport, type Tested } from "#harness/modes/controller/e2e/report.ts"
import { type Setup, TestCluster } from "#harness/modes/controller/e2e/test-cluster.ts"
import { givenWorld, withBuiltServers } from "#harness/modes/controller/servers.ts"
import { checkWaivers } from "#harness/modes/controller/waivers.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { checkExpectationsFile } from "#harness/files/expectations.ts"
import { judging } from "#harness/options/checks.ts"
import type { ModeContext } from "#harness/options/mode.ts"
import { loadChoice } from "#harness/options/user-properties.ts"
import { childProcess, exitOrStop } from "#harness/processes/child.ts"
import { executablePath } from "#harness/processes/executable.ts"
import { requirePosix } from "#harness/processes/posix.ts"
import { whenAborted } from "#harness/processes/signals.ts"
import { probeDirectory } from "#harness/report/outcome.ts"
import type { Report } from "#harness/report/report.ts"
import { withPrivateHome } from "#harness/external/private-home.ts"
import { clockOf, hasVirtualBinary, type Program, withProgram } from "#harness/external/program.ts"
import { type Endpoint, realTimeEndpoint, virtualEndpoint } from "#harness/external/server/private-server.ts"
import { parseServedFaults } from "#harness/modes/serve/fault-flags.ts"
import { finishSession } from "#harness/modes/serve/session.ts"

interface Plan extends Omit<Setup, "executable"> {
  readonly flags: E2eFlags
}

/** After Ctrl-C: the time for the tests to clean up and exit. It is the default grace period of Ginkgo. */
const stoppedTests_max_ms = 30_000

/** Returns the exit code as a shell reports it. */
const runCommand = (
  command: ReadonlyArray<string>,
  { kubeconfig, network }: Endpoint,
  { isJson, signal }: ModeContext
): Effect.Effect<number, BadInput, Scope.Scope> =>
  Effect.gen(function* () {
    const tests = yield* childProcess({
      command,
      launcher: network?.launcher,
      kubeconfig,
      variables: withPrivateHome(kubeconfig, { USE_EXISTING_CLUSTER: "true" }),
      stdio: ["inherit", isJson ? 2 : "inherit", "inherit"],
      isGroup: true
    })
    const status = yield* exitOrStop(tests, signal, stoppedTests_max_ms)
    return status.code ?? 128 + constants.signals[status.signal!]
  })

/** The processes and the ports end with this effect. */
const runInCluster = (plan: Plan, program: Program, context: ModeContext): Effect.Effect<Tested, BadInput> =>
  Effect.gen(function* () {
    const { flags, seed } = plan
    const { command } = program
    const argumentsAt = flags.go === undefined ? command.length : 1
    const executable = { command, argumentsAt, readsMounts: hasVirtualBinary(command) }
    const setup = { ...plan, executable, world: yield* withBuiltServers(plan.world, flags, program, context) }
    const failure = Deferred.makeUnsafe<never>()
    const onFailure = (error: unknown): void => void Deferred.doneUnsafe(failure, Effect.die(error))
    const ended = new AbortController()
    const signal = AbortSignal.any([ended.signal, context.signal])
    const isConfined = !flags.hostNetwork
    const endpoint = yield* clockOf(program) === "real"
      ? realTimeEndpoint(true, isConfined)
      : virtualEndpoint({ rbac: true, isPaced: true, seed, signal, onFailure, turn_max_ms: flags.turnSeconds * 1_000 })
    const forTests = yield* realTimeEndpoint(true, isConfined)
    const surroundings = { endpoint, scope: yield* Effect.scope, signal, onFailure }
    const test = new TestCluster(setup, surroundings)
    forTests.server!.serve(test.backend)

    const play = Effect.gen(function* () {
      yield* Effect.raceFirst(
        Effect.promise(() => install(test, setup, surroundings)),
        whenAborted(signal)
      )
      if (signal.aborted) return undefined
      if (test.faults !== undefined) test.faults.isSuspended = false
      const writesBefore = test.conduct.writes
      context.say(`The controller is ready. Running ${flags.command.join(" ")}\n`)
      const exitCode = yield* Effect.scoped(runCommand(flags.command, forTests, context))
      return { exitCode, writes: test.conduct.writes - writesBefore }
    })
    const close = (exit: Exit.Exit<unknown, unknown>): Effect.Effect<void> =>
      Effect.promise(async () => {
        ended.abort()
        await test.cluster.host?.clock.stop()
        test.cluster.close()
        if (Exit.isFailure(exit)) test.files.discard()
      })
    const tests = yield* Effect.onExit(Effect.raceFirst(play, Deferred.await(failure)), close)
    return { test, tests, program }
  }).pipe(Effect.scoped)

export const runTests = async (flags: E2eFlags, context: ModeContext): Promise<Report> => {
  requirePosix("plimsoll e2e")
  const { command, controller = "", properties, secretValues, seed } = flags
  const { out, say, signal } = context
  const faults = parseServedFaults(flags.faults, { hasCommand: true, hasNodes: true })
  const input = await readE2eInput(flags)
  if (executablePath(command[0]!) === undefined) {
    throw new BadInput({ message: `cannot run ${command[0]}: there is no such executable file` })
  }
  checkWaivers(input)
  checkExpectationsFile(properties, { objects: input.application.objects, isComplete: false })
  const { options, selection } = judging(undefined, await loadChoice({ properties }))
  const checks = { ...options, properties: [...options.properties, ...conductProperties] }
  probeDirectory(out.path)
  for (const note of input.notes) say(`Note: ${note}`)
  const world = givenWorld(flags)
  const plan = { checks, faults, flags, input, say, secretValues, seed, world, out: out.path }
  const tested = await withProgram({ ...flags, command: wordsOf(controller) }, context, (program) =>
    Effect.runPromise(runInCluster(plan, program, context))
  )
  const { cluster, files } = tested.test
  const session = await finishSession(cluster, files, properties, tested.tests === undefined ? signal : undefined)
  return e2eReport({ ...tested, flags, input, selection, session, isInterrupted: signal.aborted })
}
