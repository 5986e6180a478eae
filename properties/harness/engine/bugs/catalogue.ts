/**
 * Planted bugs: real bugs, each re-created through the cluster's override points, in one file per component. Each names
 * its source and the properties that it must violate.
 */
import type { Parts } from "#impl/cluster.ts"
import { bugs as apiServer } from "#properties/harness/engine/bugs/api-server.ts"
import { bugs as client } from "#properties/harness/engine/bugs/client.ts"
import { bugs as cloud } from "#properties/harness/engine/bugs/cloud.ts"
import { bugs as controllers } from "#properties/harness/engine/bugs/controllers.ts"
import { bugs as deployments } from "#properties/harness/engine/bugs/deployments.ts"
import { bugs as devices } from "#properties/harness/engine/bugs/devices.ts"
import { bugs as disruption } from "#properties/harness/engine/bugs/disruption.ts"
import { bugs as endpointSlice } from "#properties/harness/engine/bugs/endpoint-slice.ts"
import { bugs as etcd } from "#properties/harness/engine/bugs/etcd.ts"
import { bugs as etcdElections } from "#properties/harness/engine/bugs/etcd-elections.ts"
import { bugs as etcdWatches } from "#properties/harness/engine/bugs/etcd-watches.ts"
import { bugs as garbageCollector } from "#properties/harness/engine/bugs/garbage-collector.ts"
import { bugs as jobs } from "#properties/harness/engine/bugs/jobs.ts"
import { bugs as kubeProxy } from "#properties/harness/engine/bugs/kube-proxy.ts"
import { bugs as kubelet } from "#properties/harness/engine/bugs/kubelet.ts"
import { bugs as leaderElection } from "#properties/harness/engine/bugs/leader-election.ts"
import { bugs as operators } from "#properties/harness/engine/bugs/operators.ts"
import { bugs as sets } from "#properties/harness/engine/bugs/sets.ts"
import { bugs as storage } from "#properties/harness/engine/bugs/storage.ts"
import { bugs as scheduler } from "#properties/harness/engine/bugs/scheduler.ts"
import { bugs as timed } from "#properties/harness/engine/bugs/timed.ts"
import type { Topic } from "#properties/harness/engine/campaign/run-sources.ts"
import type { Bug } from "#properties/harness/engine/bugs/bug.ts"

/** Gives the topic to those bugs that name none. */
const about = (topic: Topic, group: ReadonlyArray<Bug>): ReadonlyArray<Bug> =>
  group.map((bug) => ({ about: topic, ...bug }))

export const bugs: ReadonlyArray<Bug> = [
  ...about("api-server", apiServer),
  ...about("api-server", client),
  ...cloud,
  ...about("workloads", controllers),
  ...about("deployments", deployments),
  ...disruption,
  ...about("kube-proxy", endpointSlice),
  ...etcd,
  ...etcdElections,
  ...about("etcd", etcdWatches),
  ...about("garbage-collector", garbageCollector),
  ...jobs,
  ...timed,
  ...about("kube-proxy", kubeProxy),
  ...about("kubelet", kubelet),
  ...about("leader-election", leaderElection),
  ...operators,
  ...about("scheduler", scheduler),
  ...sets,
  ...storage,
  ...about("devices", devices)
]

/** The override points of a planted bug; undefined for an unknown id. */
export const partsOf = (id: string): Parts | undefined => bugs.find((bug) => bug.id === id)?.parts
