/**
 * Four defects that make a component too slow. They are planted through what the components share: the process, its
 * connections, the manager that starts controllers, and the description of a sync.
 */
import { Context, Effect } from "effect"
import { make as makeClient } from "#impl/client.ts"
import type { Parts } from "#impl/cluster/options.ts"
import { type Connection, Network, Process } from "#impl/ports.ts"
import { SharedParts } from "#impl/controller/shared-parts.ts"
import type { Program, Services } from "#impl/sim/world.ts"
import { controllerRate_per_s } from "#model/limits/client.ts"
import { epoch_ms } from "#model/limits.ts"

export const genericDelays = ["late first start", "late start after a crash", "sleeping sync", "reading sync"] as const
export type GenericDelay = (typeof genericDelays)[number]

export interface Victim {
  /** The name of its processes, up to the "/". */
  readonly process: string
  /** For a controller: the name under which its manager starts it. Without it, the whole process starts late. */
  readonly controller: string | undefined
  /** The work queues of its syncs. A node's component has none: it syncs as it handles a frame of a connection. */
  readonly queues: ReadonlyArray<string> | undefined
}

/** The simulated times between which the defect holds up the component. A late start has only the end. */
export interface Delay {
  readonly from_ms: number
  readonly to_ms: number
}

type Host = Process["Service"]

const remaining_ms = (host: Host, { to_ms }: Delay): number => Math.max(0, epoch_ms + to_ms - host.wall_ms())
const hasBegun = (host: Host, { from_ms }: Delay): boolean => host.wall_ms() >= epoch_ms + from_ms
const sleep = (host: Host, delay: Delay): Effect.Effect<void> =>
  Effect.suspend(() => Effect.sleep(remaining_ms(host, delay)))

/** Returns an effect that repeats a GET at the rate limit of a controller's client. */
const reader = Effect.fnUntraced(function* (host: Host, delay: Delay) {
  // A client names its requests by the incarnation, so this one needs a number that the process's own never has.
  const client = yield* Effect.provideService(makeClient("reader"), Process, { ...host, incarnation: 0 })
  return Effect.gen(function* () {
    while (remaining_ms(host, delay) > 0) {
      yield* Effect.ignore(client.get("namespaces", "", "default"))
      yield* Effect.sleep(1_000 / controllerRate_per_s)
    }
  })
})

/** The fibers that a process forks from plain code get the parts too. */
const withSharedParts = (program: Program, host: Host, parts: SharedParts): Program => {
  const fork: Host["fork"] = (effect) => host.fork(Effect.provideService(effect, SharedParts, parts))
  return Effect.provideContext(program, Context.make(SharedParts, parts).pipe(Context.add(Process, { ...host, fork })))
}

/** Keeps the frames of each connection, in both directions, until the delay is over. */
const holdingFrames = (network: Network["Service"], host: Host, delay: Delay): Network["Service"] => {
  const held = (task: () => void): void => {
    if (hasBegun(host, delay) && remaining_ms(host, delay) > 0) host.after(remaining_ms(host, delay), task)
    else task()
  }
  const holding = (connection: Connection): Connection => ({
    peer: connection.peer,
    get isOpen() {
      return connection.isOpen
    },
    handle: (handler) => connection.handle({ ...handler, frame: (frame) => held(() => handler.frame(frame)) }),
    send: (frame, kind) => held(() => connection.send(frame, kind)),
    close: () => connection.close()
  })
  return { ...network, dial: (address, over) => Effect.map(network.dial(address, over), holding) }
}

const startingLate = (program: Program, host: Host, { controller }: Victim, delay: Delay): Program => {
  if (controller === undefined) return Effect.andThen(sleep(host, delay), program)
  return withSharedParts(program, host, {
    runOf: (name, run) => (name === controller ? Effect.andThen(sleep(host, delay), run) : run)
  })
}

const syncingLate = Effect.fnUntraced(function* (
  program: Program,
  wait: Effect.Effect<void>,
  { queues }: Victim,
  delay: Delay
): Effect.fn.Return<unknown, never, Services> {
  const host = yield* Process
  if (queues === undefined) {
    host.after(epoch_ms + delay.from_ms - host.wall_ms(), () => host.fork(wait))
    return yield* Effect.provideService(program, Network, holdingFrames(yield* Network, host, delay))
  }
  const isDelayed = (key: string): boolean =>
    hasBegun(host, delay) && queues.some((queue) => key.startsWith(`${queue}:`))
  return yield* withSharedParts(program, host, { beforeSync: (key) => (isDelayed(key) ? wait : Effect.void) })
})

const delayed = Effect.fnUntraced(function* (
  program: Program,
  defect: GenericDelay,
  victim: Victim,
  delay: Delay
): Effect.fn.Return<unknown, never, Services> {
  const host = yield* Process
  if (defect === "sleeping sync") return yield* syncingLate(program, sleep(host, delay), victim, delay)
  if (defect === "reading sync") return yield* syncingLate(program, yield* reader(host, delay), victim, delay)
  const isLate = (host.incarnation === 1) === (defect === "late first start")
  return yield* isLate ? startingLate(program, host, victim, delay) : program
})

/** The parts of a cluster in which the victim has the defect. The run's input must cause the crash. */
export const withGenericDelay = (defect: GenericDelay, victim: Victim, delay: Delay): Parts => ({
  program: (name, program) =>
    name.startsWith(`${victim.process}/`) ? delayed(program, defect, victim, delay) : program
})
