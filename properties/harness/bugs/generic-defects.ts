/**
 * Mistakes that the author of any component can make. They are planted through the libraries that the components
 * share: the informers, the work queue, the client and the controller framework.
 */
import { Context, Effect } from "effect"
import { Client, ClientOverride } from "#impl/client.ts"
import type { Parts } from "#impl/cluster/options.ts"
import { SharedParts } from "#impl/controller/shared-parts.ts"
import { Informers, InformersOverride } from "#impl/informer.ts"
import { Process } from "#impl/ports.ts"
import type { Program } from "#impl/sim/world.ts"
import type { Replaceable } from "#model/events/replaceable.ts"
import { type GenericDefect, nameOfDefect, type Switches } from "#harness/bugs/generic-defects/defect.ts"
import { faultyInformers } from "#harness/bugs/generic-defects/informers.ts"
import { withNeedlessWrites } from "#harness/bugs/generic-defects/needless-writes.ts"

const omissions = (switches: Switches): SharedParts => ({
  omits: (duty) => switches({ type: duty === "retry" ? "no retry" : "no wait for own writes" })
})

const inProcess = (program: Program, switches: Switches): Program =>
  Effect.flatMap(Process, (host) =>
    Effect.provideContext(
      program,
      Context.make(SharedParts, omissions(switches)).pipe(
        Context.add(InformersOverride, (informers) => faultyInformers(informers, switches)),
        Context.add(ClientOverride, (client) => withNeedlessWrites(client, host, switches))
      )
    )
  )

/** The manager has made the client and the informers, and has provided them to the controller. */
const inController = <R>(run: Effect.Effect<never, never, R>, switches: Switches): Effect.Effect<never, never, R> =>
  Effect.withFiber(({ context }) => {
    const client = withNeedlessWrites(Context.getUnsafe(context, Client), Context.getUnsafe(context, Process), switches)
    const informers = faultyInformers(Context.getUnsafe(context, Informers), switches)
    return Effect.provideContext(
      run,
      Context.make(SharedParts, omissions(switches)).pipe(
        Context.add(Client, client),
        Context.add(Informers, informers)
      )
    )
  })

/** The cluster autoscaler runs in the cloud controller manager, but is no part of that component. */
const isPartOf = (component: Replaceable, process: string, controller: string): boolean =>
  process === component ? controller !== "node-group-controller" : controller === component

const inComponent = (
  component: Replaceable,
  changeProcess: (program: Program) => Program,
  changeController: <R>(run: Effect.Effect<never, never, R>) => Effect.Effect<never, never, R>
): Parts => ({
  program: (name, program) => {
    const process = name.split("/")[0]!
    if (!process.endsWith("controller-manager")) return process === component ? changeProcess(program) : program
    return Effect.provideService(program, SharedParts, {
      runOf: (controller, run) => (isPartOf(component, process, controller) ? changeController(run) : run)
    })
  }
})

const withSwitches = (component: Replaceable, switches: Switches): Parts =>
  inComponent(
    component,
    (program) => inProcess(program, switches),
    (run) => inController(run, switches)
  )

/** The parts of a cluster in which the component has the defect. */
export const withGenericDefect = (component: Replaceable, planted: GenericDefect): Parts =>
  withSwitches(component, (defect) => {
    const isPlanted = nameOfDefect(defect) === nameOfDefect(planted)
    return () => isPlanted
  })

export interface Occasions {
  readonly defect: GenericDefect
  count: number
}

/**
 * The parts of a correct cluster, which list in `found`, by name, the defects that the component can have, and count
 * the occasions for each. A run with a defect equals this run up to the first occasion.
 */
export const countingOccasions = (component: Replaceable, found: Map<string, Occasions>): Parts =>
  withSwitches(component, (defect) => {
    const occasions = found.get(nameOfDefect(defect)) ?? { defect, count: 0 }
    found.set(nameOfDefect(defect), occasions)
    return () => {
      occasions.count++
      return false
    }
  })

/** The parts of a cluster in which the component sends its requests through another client. */
export const withClient = (component: Replaceable, wrap: (client: Client["Service"]) => Client["Service"]): Parts => {
  const withWrapped = <R>(run: Effect.Effect<never, never, R>): Effect.Effect<never, never, R> =>
    Effect.withFiber(({ context }) => Effect.provideService(run, Client, wrap(Context.getUnsafe(context, Client))))
  return inComponent(component, (program) => Effect.provideService(program, ClientOverride, wrap), withWrapped)
}
