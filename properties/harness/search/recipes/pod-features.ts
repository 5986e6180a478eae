/** The features of a pod: what its containers do, how they are probed, and where the pod may run. */
import {
  batch,
  entry,
  type Features,
  type Fields,
  finalizer,
  hostname,
  nodeLabel,
  oneOf,
  rolling,
  taintKey,
  webLabels,
  zone
} from "#harness/search/recipes/feature.ts"

/** The settings of the simulated program, as annotations. See docs/reference/simulated-cluster.md. */
const program = (settings: Fields): Fields => ({
  podMetadata: {
    annotations: Object.fromEntries(Object.entries(settings).map(([name, value]) => [`plimsoll/${name}`, value]))
  }
})

const probe = (port: number): Fields => ({ httpGet: { port }, periodSeconds: 5 })
const failingCommand = { exec: { command: ["sh", "-c", "exit 1"] } }
const closedPort = 9
const onlyUsualPort = program({ ports: "8080" })

const containerFeatures: Features = {
  requests: entry({
    container: { resources: { requests: { cpu: oneOf("100m", "1", "3"), memory: oneOf(undefined, "128Mi", "10Gi") } } }
  }),
  limits: entry(
    {
      container: {
        resources: oneOf<Fields>(
          { limits: { cpu: "1", memory: "256Mi" } },
          { limits: { memory: "256Mi" } },
          { limits: { cpu: "3", memory: "10Gi" }, requests: { cpu: "100m", memory: "128Mi" } }
        )
      }
    },
    { causes: "qosClass Guaranteed Burstable" }
  ),
  resizePolicy: entry(
    {
      container: {
        resources: { requests: { cpu: "100m" } },
        resizePolicy: [{ resourceName: oneOf("cpu", "memory"), restartPolicy: "RestartContainer" }]
      }
    },
    { kinds: ["Pod", ...rolling], goesWith: ["requests"], causes: "restartCount" }
  ),
  tooLarge: entry({ container: { resources: { requests: { cpu: "8" } } } }, { causes: "Pending Unschedulable" }),
  outOfMemory: entry(
    { ...program({ memory: "512Mi" }), container: { resources: { limits: { memory: "256Mi" } } } },
    { causes: "OOMKilled restartCount terminated" }
  ),
  muchMemory: entry(program({ memory: oneOf("6Gi", "15Gi") }), { causes: "Evicted MemoryPressure" }),
  missingImage: entry(
    { container: { image: "missing/web:1" } },
    { causes: "Pending waiting ErrImagePull ImagePullBackOff" }
  ),
  pullPolicy: entry({ container: { imagePullPolicy: oneOf("Always", "Never") } }),
  slowStart: entry({ ...program({ startup: oneOf("20s", "90s") }), container: { readinessProbe: probe(8080) } }),
  slowStop: entry(program({ shutdown: oneOf("20s", "ignore") }), { causes: "deletionTimestamp terminating" }),
  gracePeriod: entry({ pod: { terminationGracePeriodSeconds: oneOf(0, 5, 120, 600) } }, { needs: ["slowStop"] }),
  preStop: entry(
    { container: { lifecycle: { preStop: { sleep: { seconds: 25 } } } } },
    { causes: "deletionTimestamp terminating" }
  ),
  postStart: entry({ container: { lifecycle: { postStart: { sleep: { seconds: 20 } } } } }),
  failingHook: entry(
    { container: { lifecycle: oneOf<Fields>({ postStart: failingCommand }, { preStop: failingCommand }) } },
    { causes: "restartCount PostStartHookError" }
  ),
  runTime: entry(program({ "run-time": oneOf("15s", "90s", "forever") }), {
    causes: "Running active Succeeded"
  }),
  fails: entry(program({ "exit-code": oneOf("1", "42") }), {
    causes: "Failed failed restartCount exitCode CrashLoopBackOff terminated",
    goesWith: ["completions"]
  }),
  restartPolicy: entry({ pod: { restartPolicy: oneOf("OnFailure", "Never") } }, { kinds: ["Pod", ...batch] }),
  containerRestartPolicy: entry(
    { container: { restartPolicy: oneOf("Always", "OnFailure", "Never") } },
    { goesWith: ["fails", "restartPolicy"], causes: "restartCount" }
  ),
  restartRule: entry(
    {
      ...program({ "exit-code": "42", "run-time": "15s" }),
      container: {
        restartPolicy: "Never",
        restartPolicyRules: [
          { action: oneOf("Restart", "RestartAllContainers"), exitCodes: { operator: "In", values: [42] } }
        ]
      }
    },
    {
      goesWith: ["restartPolicy", "initContainer", "secondContainer"],
      causes: "restartCount AllContainersRestarting RestartingAllContainers"
    }
  ),
  readinessProbe: entry({ container: { readinessProbe: probe(8080) } }),
  fileProbe: entry(
    {
      container: {
        command: ["sh", "-c", "sleep 10; touch /tmp/up; sleep 30; rm /tmp/up; sleep infinity"],
        readinessProbe: { exec: { command: ["cat", "/tmp/up"] }, periodSeconds: 5 }
      }
    },
    { causes: "Ready ready" }
  ),
  terminationMessage: entry(
    { container: { command: ["sh", "-c", "sleep 10; echo no input > /dev/termination-log; exit 3"] } },
    { causes: "message terminated" }
  ),
  sysctl: entry(
    { pod: { securityContext: { sysctls: [{ name: oneOf("kernel.msgmax", "kernel.shm_rmid_forced"), value: "1" }] } } },
    { kinds: ["Pod"], causes: "SysctlForbidden Failed reason" }
  ),
  otherSystem: entry({ pod: { os: { name: "windows" } } }, { kinds: ["Pod"], onlyIfNamed: "PodOSNotSupported" }),
  neverReady: entry({ ...onlyUsualPort, container: { readinessProbe: probe(closedPort) } }, { causes: "Ready ready" }),
  failingLiveness: entry(
    { ...onlyUsualPort, container: { livenessProbe: probe(closedPort) } },
    { causes: "restartCount CrashLoopBackOff" }
  ),
  unreadyOnShutdown: entry(
    { ...program({ "failing-probes-on-shutdown": "readiness" }), container: { readinessProbe: probe(8080) } },
    { needs: ["slowStop"], causes: "serving terminating" }
  ),
  startupProbe: entry(
    { ...program({ startup: "30s" }), container: { startupProbe: { ...probe(8080), failureThreshold: oneOf(2, 12) } } },
    { causes: "started restartCount" }
  ),
  readinessGate: entry(
    { pod: { readinessGates: [{ conditionType: "example.com/open" }] } },
    { causes: "ContainersReady" }
  ),
  secondContainer: entry(
    {
      pod: { containers: [{ name: "second", image: oneOf("second:1", "second:1", "missing/second:1") }] },
      ...program({ "run-time.second": oneOf(undefined, "5s", "forever"), "exit-code.second": oneOf(undefined, "1") })
    },
    { causes: "containerStatuses" }
  ),
  initContainer: entry(
    {
      pod: { initContainers: [{ name: "init", image: "init:1" }] },
      ...program({ "run-time.init": oneOf(undefined, "40s"), "exit-code.init": oneOf(undefined, undefined, "1") })
    },
    { causes: "initContainerStatuses Initialized" }
  ),
  sidecar: entry(
    {
      pod: { initContainers: [{ name: "sidecar", image: "sidecar:1", restartPolicy: "Always" }] },
      ...program({ "exit-code.sidecar": oneOf(undefined, "1"), "shutdown.sidecar": oneOf(undefined, "ignore") })
    },
    { causes: "initContainerStatuses Initialized" }
  ),
  podDeadline: entry(
    { pod: { activeDeadlineSeconds: oneOf(15, 60) } },
    { kinds: ["Pod", ...batch], causes: "DeadlineExceeded" }
  ),
  emptyDir: entry({
    pod: { volumes: [{ name: "scratch", emptyDir: {} }] },
    container: { volumeMounts: [{ name: "scratch", mountPath: "/scratch" }] }
  }),
  hostNetwork: entry({ pod: { hostNetwork: true } }, { causes: "podIP hostIP" }),
  podFinalizer: entry(
    { podMetadata: { finalizers: [finalizer] } },
    { does: ["finalizer"], causes: "deletionTimestamp" }
  )
}

const hasLabel = { matchExpressions: [{ key: "disk", operator: "In", values: [nodeLabel.disk] }] }
const ownPods = { labelSelector: { matchLabels: webLabels }, topologyKey: oneOf(hostname, zone) }
const required = "requiredDuringSchedulingIgnoredDuringExecution"
const preferred = "preferredDuringSchedulingIgnoredDuringExecution"
const lostNodeTaint = oneOf("node.kubernetes.io/unreachable", "node.kubernetes.io/not-ready")

const placementFeatures: Features = {
  nodeName: entry({ pod: { nodeName: "node-a1" } }, { kinds: ["Pod", "Job"], goesWith: ["tooLarge", "taintedNodes"] }),
  nodeSelector: entry({ pod: { nodeSelector: nodeLabel }, nodes: { labels: nodeLabel } }),
  nodeAffinity: entry({
    pod: { affinity: { nodeAffinity: { [required]: { nodeSelectorTerms: [hasLabel] } } } },
    nodes: { labels: nodeLabel }
  }),
  preferredNode: entry({
    pod: { affinity: { nodeAffinity: { [preferred]: [{ weight: 100, preference: hasLabel }] } } },
    nodes: { labels: nodeLabel }
  }),
  podAffinity: entry({ pod: { affinity: { podAffinity: { [required]: [ownPods] } } } }),
  antiAffinity: entry({ pod: { affinity: { podAntiAffinity: { [required]: [ownPods] } } } }),
  preferredAntiAffinity: entry({
    pod: { affinity: { podAntiAffinity: { [preferred]: [{ weight: 100, podAffinityTerm: ownPods }] } } }
  }),
  spread: entry({
    pod: {
      topologySpreadConstraints: [
        { ...ownPods, maxSkew: 1, whenUnsatisfiable: oneOf("DoNotSchedule", "DoNotSchedule", "ScheduleAnyway") }
      ]
    }
  }),
  hostPort: entry({ container: { ports: [{ containerPort: 8080, hostPort: 8080 }] } }),
  toleration: entry({
    pod: {
      tolerations: [
        oneOf<Fields>(
          { operator: "Exists" },
          { key: taintKey, operator: "Exists", effect: oneOf("NoSchedule", "NoExecute") },
          { key: taintKey, operator: "Exists", effect: "NoExecute", tolerationSeconds: 20 }
        )
      ]
    }
  }),
  lostNodeToleration: entry({
    pod: {
      tolerations: [
        { key: lostNodeTaint, operator: "Exists", effect: "NoExecute", tolerationSeconds: oneOf(10, undefined) }
      ]
    }
  }),
  schedulingGate: entry({ pod: { schedulingGates: [{ name: "example.com/wait" }] } }, { causes: "SchedulingGated" }),
  otherScheduler: entry({ pod: { schedulerName: "other" } }),
  taintedNodes: entry({ nodes: { taints: [{ key: taintKey, effect: oneOf("NoSchedule", "PreferNoSchedule") }] } }),
  closedNode: entry(
    { nodes: { taints: [{ key: taintKey, effect: "NoExecute" }] }, pod: { nodeName: "node-a1" } },
    { kinds: ["Pod"], onlyIfNamed: "TaintToleration" }
  ),
  fewPodsPerNode: entry({ nodes: { pods: oneOf(1, 2) } }, { causes: "Unschedulable allocatable" }),
  gracefulShutdown: entry({ cluster: { gracefulNodeShutdown: true } }, { causes: "Terminated TerminationByKubelet" }),
  threeControlPlanes: entry({ cluster: { controlPlane: 3 } }, { onlyFor: "leases", causes: "leases holderIdentity" }),
  nodeAutoscaler: entry({ nodes: { maxCount: 4 } }, { needs: ["antiAffinity"] })
}

export const podFeatures: Features = { ...containerFeatures, ...placementFeatures }
