/** The properties that are not checked in a run because it does not start their component. */
import type { EventOf } from "#model/events.ts"
import { byComponent, properties } from "#properties/all.ts"
import { controllers, controllersOfSets, controllersOfStorage } from "#properties/controllers.ts"
import type { Property } from "#properties/property.ts"
import { propertiesOf } from "#properties/replaced.ts"

type Started = Extract<EventOf<"run">, { readonly type: "run.started" }>

const controllerNames = Object.keys({ ...controllers, ...controllersOfSets, ...controllersOfStorage })

/** A run that lists its controllers and has no scheduler has no nodes either. */
const absentComponents = ({ controllers: started, disabled = [], schedulers }: Started): ReadonlyArray<string> => {
  if (started === undefined) return disabled
  const optional = schedulers === 0 ? Object.keys(byComponent) : controllerNames
  return [...disabled, ...optional.filter((name) => !started.includes(name))]
}

const ofEtcdAlone: ReadonlySet<string> = new Set([
  ...["etcd", "linearizability", "hardware"].flatMap((name) => byComponent[name]!.map(({ id }) => id)),
  "cluster.no-panic"
])

/** True if the property is checked in the etcd rig, which has no API server. */
export const appliesToEtcdAlone = ({ id }: Property): boolean => ofEtcdAlone.has(id)

/** Returns their ids. replacement.ts checks those of a replaced component that it can. */
export const leftOutBy = (started: Started): ReadonlySet<string> => {
  if (started.apiServers === 0 && started.etcds > 0)
    return new Set(properties.map(({ id }) => id).filter((id) => !ofEtcdAlone.has(id)))
  const absent = absentComponents(started)
  const isStillChecked = ({ checkedWith }: Property): boolean =>
    checkedWith === "api-server" || (checkedWith === "controller-manager" && started.controllerManagers > 0)
  const leftOut = [
    ...absent.flatMap((name) => byComponent[name]!).filter((property) => !isStillChecked(property)),
    ...properties.filter(({ leftOutWith }) => leftOutWith !== undefined && absent.includes(leftOutWith)),
    ...(started.replaced === undefined ? [] : propertiesOf(started.replaced))
  ]
  return new Set(leftOut.map(({ id }) => id))
}
