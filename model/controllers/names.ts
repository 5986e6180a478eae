/**
 * The controllers of the controller manager, by the names under which it starts them. Each has the path of its
 * implementation below impl/. Register a new controller here.
 *
 * To add a controller X, copy the files of the ephemeral volume controller. Its cases are in
 * properties/cases/components/storage/ephemeral-volumes.ts. Two of its parts concern only storage: leave out
 * `unlessStarted`, and replace the suite's `common` with `process: controllerManager`.
 *
 * 1. Enter its name in kube-controller-manager below. `npm run typecheck` then names the other four records.
 * 2. Write its `decisionChart` and its `due` work in model/controllers/X.ts, its constants in
 *    model/limits/controllers/X.ts, and its requirements in model/steps/X.ts. The chart's header lists `idle` and the
 *    chart's own states. Enter the controller in registry.ts.
 * 3. Write impl/controllers/X.ts with `controller(name, { queue, of, plan })`. A `plan` creates, deletes and writes a
 *    status. Any other update needs `act`, as in impl/controller-manager/root-ca-publisher.ts. Enter the controller in
 *    impl/cluster/controllers.ts. Without `runsIf`, it runs in every cluster.
 * 4. Export its three checks as `properties` of properties/kubernetes/controllers/X.ts, and enter them in
 *    properties/kubernetes/controllers.ts. They have the controller's name as `part`, its `queue` in `queues`, and ids
 *    that begin with "X.". properties/framework/specification/cached.ts explains the other fields.
 * 5. Write its cases in properties/cases/components/X.ts, and enter them in properties/cases/suites.ts. The group
 *    `watches` must add, patch, delete and replace an object of each watched resource;
 *    properties/cases/watched-objects.ts produces such cases. One of them lists its `writes`. In one case without
 *    faults, the change must make work due at once. The tests play that case with a late and with a stopped controller,
 *    to show that `prompt` and `settled` can fail.
 * 6. Run `npm run generate --` with `charts`, then with `vectors X`, and last with `simulator-version`, because a
 *    controller's start is an event of the run.
 * 7. Run the linter, the type checker and `npm test`. Then run `PLIMSOLL_TESTS=all npx vitest run simulated-suite
 *    generic-delays cluster/quiescence -t 'X|NAME|CHART'`. NAME is the name of step 1, and CHART is the name that
 *    `vectors` prints.
 *
 * Some controllers need a further edit. If the controller:
 * - has no suite, or only work that waits for a timer: a run in properties/testing/due-work.ts, or a wrong end state in
 *   properties/kubernetes/cluster/quiescence.test.ts, if their tests ask for one;
 * - has a statechart of its own events: model/events/ and model/controllers.ts;
 * - has a property that reads its journal, as `controllerProperties` do: properties/kubernetes/internal.ts;
 * - is listed as missing in model/default-components.ts: that row;
 * - deletes objects: properties/kubernetes/cluster/deletions.ts, which says what justifies a deletion;
 * - implements a field that was not modelled: the steps in model/objects/fields.ts;
 * - ignores a kind of watch event without harm: properties/harness/dev/strength/suites/harmless.ts;
 * - has a counterpart whose branches the suite should take: properties/harness/dev/strength/untaken-branches/areas.ts;
 * - may be left out of a run: `optionalComponents` in model/events/run.ts, and properties/harness/generate/trimmed.ts.
 */
export const controllerFiles = {
  "cronjob-controller": "controllers/cron-job.ts",
  "daemonset-controller": "controllers/daemon-set.ts",
  "deployment-controller": "controllers/deployment.ts",
  "disruption-controller": "controllers/disruption.ts",
  "endpoints-controller": "controllers/endpoint-slice/core-endpoints.ts",
  "endpointslice-controller": "controllers/endpoint-slice.ts",
  "garbage-collector-controller": "controllers/garbage-collector.ts",
  "horizontal-pod-autoscaler-controller": "controllers/horizontal-pod-autoscaler.ts",
  "job-controller": "controllers/job.ts",
  "namespace-controller": "controllers/namespace.ts",
  "node-ipam-controller": "controllers/node-ipam.ts",
  "node-lifecycle": "controllers/node-lifecycle.ts",
  "persistentvolume-attach-detach-controller": "controllers/attach-detach.ts",
  "persistentvolume-binder-controller": "controllers/persistent-volume.ts",
  "persistentvolumeclaim-protection": "controllers/volume-protection.ts",
  "pod-garbage-collector-controller": "controllers/pod-gc.ts",
  "replicaset-controller": "controllers/replica-set.ts",
  "resourcequota-controller": "controllers/resource-quota.ts",
  "root-ca-certificate-publisher-controller": "controller-manager/root-ca-publisher.ts",
  "serviceaccount-controller": "controllers/service-account.ts",
  "statefulset-controller": "controllers/stateful-set.ts",
  "ttl-after-finished-controller": "controllers/ttl-after-finished.ts",
  "endpointslice-mirroring-controller": "controllers/endpoint-slice-mirroring.ts",
  "ephemeral-volume-controller": "controllers/ephemeral-volume.ts",
  "replicationcontroller-controller": "controllers/replica-set.ts",
  "resourceclaim-controller": "controllers/resource-claim.ts",
  "service-cidr-controller": "controllers/service-cidr.ts",
  "serviceaccount-token-controller": "controllers/service-account-token.ts",
  "volumeattributesclass-protection-controller": "controllers/attributes-class-protection.ts",
  "ttl-controller": "controller-manager/node-ttl.ts"
} as const

export type ControllerName = keyof typeof controllerFiles
export const controllerNames = Object.keys(controllerFiles) as ReadonlyArray<ControllerName>

/** These controllers run only if the topology lists their resource. */
export const onRequest = {
  secrets: "serviceaccount-token-controller",
  servicecidrs: "service-cidr-controller",
  volumeattributesclasses: "volumeattributesclass-protection-controller"
} as const

export const requestedControllers = (resources: ReadonlyArray<string> = []): ReadonlyArray<ControllerName> =>
  Object.entries(onRequest).flatMap(([resource, name]) => (resources.includes(resource) ? name : []))

/** The name that the specification and the ids of its properties give a component: "pod-gc". */
export const specifiedName = (component: string): string => {
  if (component.includes(",")) return component.split(",").map(specifiedName).join(",")
  if (component === "replicationcontroller-controller") return "replication-controller"
  const file = Object.hasOwn(controllerFiles, component) ? controllerFiles[component as ControllerName] : ""
  return /^controllers\/([\w-]+)\.ts$/.exec(file)?.[1] ?? component.replace(/-controller$/, "")
}
