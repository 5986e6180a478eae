/** The properties that are not checked in a run because it does not start their component. */
import type { EventOf } from "#model/events.ts"
import { byComponent } from "#properties/all.ts"
import { controllers, controllersOfSets, controllersOfStorage } from "#properties/controllers.ts"
import { propertiesOf } from "#properties/replaced.ts"

type Started = Extract<EventOf<"run">, { readonly type: "run.started" }>

/** The keys of `byComponent` that need nothing but etcd and the API server. */
const ofApi: ReadonlySet<string> = new Set(["hardware", "etcd", "linearizability", "api-server", "client"])
const ofControllerManager: ReadonlySet<string> =
  new Set(["informer", "work-queue", "leader-election", "controller", "controller-manager"])
const controllerNames = Object.keys({ ...controllers, ...controllersOfSets, ...controllersOfStorage })

/** A run that lists its controllers and has no scheduler has no nodes either. */
const absentComponents = ({ controllerManagers, controllers: started, disabled = [], schedulers }: Started) => {
  if (started === undefined) return disabled
  const isStarted = (name: string): boolean =>
    ofApi.has(name) || started.includes(name) || (controllerManagers > 0 && ofControllerManager.has(name))
  const optional = schedulers === 0 ? Object.keys(byComponent) : controllerNames
  return [...disabled, ...optional.filter((one) => !isStarted(one))]
}

/** Returns their ids. replacement.ts checks those of a replaced component that it can. */
export const leftOutBy = (started: Started): ReadonlySet<string> => new Set([
  ...absentComponents(started).flatMap((name) =>
    [`controller-manager.starts-${name}`, ...byComponent[name]!.map(({ id }) => id)]),
  ...started.replaced === undefined ? [] : propertiesOf(started.replaced).map(({ id }) => id)
])
