/**
 * The situations of what has no suite: clients that change between API servers, leader election, and etcd. Only a
 * campaign plays them. All activities under one disturbance share a run.
 */
import type { ComponentName } from "#harness/generate/component-names.ts"
import type { Case } from "#properties/cases/case.ts"
import { activities } from "#properties/cases/control-plane/activities.ts"
import {
  type Disturbance,
  ofApiServers,
  ofElections,
  ofEtcd,
  settle_ms
} from "#properties/cases/control-plane/disturbances.ts"
import { idOf } from "#properties/cases/ids.ts"

const replicated = {
  etcds: 3,
  apiServers: 3,
  schedulers: 2,
  controllerManagers: 2,
  leaderElect: true,
  store: undefined
}

const casesAbout = (topic: ComponentName, disturbances: ReadonlyArray<Disturbance>): ReadonlyArray<Case> =>
  disturbances.flatMap((disturbance) =>
    activities.map((activity): Case => {
      const name = `${disturbance.name}, while ${activity.name}`
      return {
        ...activity,
        name,
        faults: disturbance.faults,
        cluster: { ...replicated, ...disturbance.cluster },
        id: idOf(topic, name),
        // Of the components that a case can name, only etcd has no suite.
        component: "etcd",
        topic,
        group: topic,
        feature: topic,
        change_ms: settle_ms
      }
    })
  )

export const controlPlaneCases = (): ReadonlyArray<Case> => [
  ...casesAbout("api-server", ofApiServers),
  ...casesAbout("leader-election", ofElections),
  ...casesAbout("etcd", ofEtcd)
]
