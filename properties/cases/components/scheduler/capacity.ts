/** The cases of the filters for what pods use up on a node: its resources and its host ports. */
import type { SessionStep } from "#model/events/operations/sessions.ts"
import {
  after,
  container,
  create,
  createPod,
  type Fields,
  named,
  podSpecWith,
  remove,
  type Steps
} from "#harness/generate/sessions/steps.ts"
import { caseId, type Situation } from "#properties/cases/case.ts"
import {
  a,
  boundPod,
  fits,
  inOtherNamespace,
  isBound,
  type Layout,
  requesting,
  setUp,
  waits
} from "#properties/cases/components/scheduler/layout.ts"
import { own, patchStatus } from "#properties/cases/objects.ts"
import { checking, withChecks } from "#properties/cases/requirements.ts"

export const cpu = (amount: string): Fields => requesting({ cpu: amount })
export const gpus = (count: string): Fields => ({ resources: { limits: { "example.com/gpu": count } } })
const other = (name: string, main: Fields): Fields => container({ name, ...main })
const sidecar = (amount: string): Fields => other("sidecar", { restartPolicy: "Always", ...cpu(amount) })
const besides = (amount: string, ...more: Steps): Steps => [boundPod("neighbour", { main: cpu(amount) }), ...more]
const withInit = (main: string, ...initContainers: ReadonlyArray<Fields>): Layout => ({
  main: cpu(main),
  spec: { initContainers }
})
const ended = (phase: string): SessionStep => patchStatus("pods", "neighbour", { phase })
export const oneGpu = { allocatable: { "example.com/gpu": "1" } }
const ownDevice = { [`example.com/${caseId}`]: "1" }
const sandbox = create(
  "runtimeclasses",
  named(own("sandbox"), { handler: "sandbox", overhead: { podFixed: { cpu: "1" } } })
)
const inSandbox = { runtimeClassName: own("sandbox") }
const hugePages = (size: string): Layout => ({
  node: { allocatable: { "hugepages-2Mi": "1Gi" } },
  main: { resources: { limits: { memory: "1Gi", [`hugepages-${size}`]: "1Gi" } } }
})

/** The node has 4 CPUs, 4Gi of memory and 10Gi of ephemeral storage. */
export const resources: ReadonlyArray<Situation> = [
  fits("to the only node, without any constraint", { checks: ["sched.bind/create", "sched.queue/waiting"] }),
  ...[
    { name: "cpu", all: "4000m", more: "4001m" },
    { name: "memory", all: "4294967296", more: "4097Mi" },
    { name: "ephemeral-storage", all: "10240Mi", more: "11G" }
  ].flatMap(({ all, more, name }) =>
    checking(
      ["sched.filter.resources/fit"],
      [
        fits(`if it requests all the node's ${name}`, { main: requesting({ [name]: all }) }),
        waits(`if it requests just more ${name} than the node has`, { main: requesting({ [name]: more }) })
      ]
    )
  ),
  ...checking(
    ["sched.filter.resources/quantities"],
    [
      fits("if it requests 4200M of a node's 4Gi", { main: requesting({ memory: "4200M" }) }),
      waits("if it requests 4Gi of a node's 4G", {
        node: { allocatable: { memory: "4G" } },
        main: requesting({ memory: "4Gi" })
      })
    ]
  ),
  waits("if the node's capacity has room, and its allocatable has not", {
    checks: ["sched.filter.resources/allocatable"],
    others: [patchStatus("nodes", a, { allocatable: { cpu: "1" } })],
    main: cpu("2")
  }),
  fits("if its limit exceeds the node, and its request does not", {
    checks: ["sched.filter.resources/limits"],
    main: { resources: { requests: { cpu: "1" }, limits: { cpu: "8" } } }
  }),
  ...checking(
    ["sched.filter.resources/fit"],
    [
      fits("if it requests what another pod leaves", { others: besides("2500m"), main: cpu("1.5") }),
      waits("if it requests just more than another pod leaves", { others: besides("2501m"), main: cpu("1.5") })
    ]
  ),
  waits("if two other pods leave too little", {
    checks: ["sched.filter/counting", "sched.filter.resources/fit"],
    others: besides("2", boundPod("second", { main: cpu("1500m") })),
    main: cpu("1")
  }),
  waits("if a pod of another namespace leaves too little", {
    checks: ["sched.filter/counting"],
    others: inOtherNamespace(boundPod("neighbour", { main: cpu("4") })),
    main: cpu("1")
  }),
  waits("if a terminating pod leaves too little", {
    checks: ["sched.filter/terminating"],
    others: besides("4", remove("pods", "neighbour", { gracePeriodSeconds: 3_600 })),
    main: cpu("1")
  }),
  ...checking(
    ["sched.filter/finished"],
    [
      fits("if the pod that filled the node has Succeeded", {
        others: besides("4", ended("Succeeded")),
        main: cpu("1")
      }),
      fits("if the pod that filled the node has Failed", { others: besides("4", ended("Failed")), main: cpu("1") })
    ]
  ),
  fits("to an overcommitted node if it requests none of that resource", {
    checks: ["sched.filter.resources/zero"],
    others: besides("5"),
    main: requesting({ memory: "1Gi" })
  }),
  waits("if its two containers together request too much", {
    checks: ["sched.filter.resources/containers"],
    spec: { containers: [other("first", cpu("2")), other("second", cpu("2001m"))] }
  }),
  ...checking(
    ["sched.filter.resources/init"],
    [
      fits("if each init container fits alone", withInit("3", other("first", cpu("4")), other("second", cpu("4")))),
      waits("if an init container requests too much", withInit("1", other("init", cpu("5"))))
    ]
  ),
  withChecks(
    ["sched.filter.resources/containers"],
    waits("if its sidecar and its container together request too much", withInit("3", sidecar("2")))
  ),
  ...checking(
    ["sched.filter.resources/init"],
    [
      waits(
        "if an init container and the sidecar before it request too much",
        withInit("1", sidecar("2"), other("init", cpu("3")))
      ),
      fits(
        "if a large init container ends before its sidecar starts",
        withInit("1", other("init", cpu("3")), sidecar("2"))
      ),
      waits("if another pod's init container leaves too little", {
        others: [boundPod("neighbour", withInit("1", other("init", cpu("4"))))],
        main: cpu("1")
      })
    ]
  ),
  fits("if the node has the extended resource that it needs", {
    checks: ["sched.filter.resources/fit"],
    node: oneGpu,
    main: gpus("1")
  }),
  waits("if the node lacks the extended resource that it needs", {
    checks: ["sched.filter.resources/allocatable"],
    main: gpus("1")
  }),
  waits("if another pod has the extended resource that it needs", {
    checks: ["sched.filter.resources/fit"],
    node: oneGpu,
    others: [boundPod("neighbour", { main: gpus("1") })],
    main: gpus("1")
  }),
  ...checking(
    ["sched.filter.resources/pods"],
    [
      fits("as the last pod that the node allows", {
        node: { allocatable: { pods: "2" } },
        others: [boundPod("first")]
      }),
      waits("if the node has as many pods as it allows", {
        node: { allocatable: { pods: "1" } },
        others: [boundPod("first")]
      })
    ]
  ),
  ...checking(
    ["sched.filter.resources/overhead"],
    [
      fits("if its request and its overhead fill the node", { others: [sandbox], spec: inSandbox, main: cpu("3") }),
      waits("if its request and its overhead exceed the node", {
        others: [sandbox],
        spec: inSandbox,
        main: cpu("3001m")
      }),
      waits("if it has only an overhead, and the node is full", { others: besides("4", sandbox), spec: inSandbox }),
      waits("if its init container and its overhead exceed the node", {
        others: [sandbox],
        spec: { ...inSandbox, initContainers: [other("init", cpu("4"))] }
      }),
      waits("if another pod's overhead leaves too little", {
        others: [sandbox, after(1_000, boundPod("neighbour", { spec: inSandbox }))],
        main: cpu("4")
      })
    ]
  ),
  ...checking(
    ["sched.filter.resources/containers"],
    [
      waits("if another pod's sidecar leaves too little", {
        others: [boundPod("neighbour", withInit("2", sidecar("2")))],
        main: cpu("1")
      }),
      fits("if its sidecar and its container together fill the node", withInit("2", sidecar("2")))
    ]
  ),
  ...["memory", "ephemeral-storage"].flatMap((name) => {
    const others = [boundPod("neighbour", { main: requesting({ [name]: "11Gi" }) })]
    return [
      waits(`if another pod has all the node's ${name}`, {
        checks: ["sched.filter.resources/fit"] as const,
        others,
        main: requesting({ [name]: "1" })
      }),
      fits(`if it requests 0 of the node's overcommitted ${name}`, {
        checks: ["sched.filter.resources/zero"] as const,
        others,
        main: requesting({ cpu: "1", [name]: "0" })
      })
    ]
  }),
  fits("if it requests 0 of an overcommitted extended resource", {
    checks: ["sched.filter.resources/zero"],
    others: [boundPod("neighbour", { main: gpus("1") })],
    main: gpus("0")
  }),
  withChecks(
    ["sched.filter.resources/init"],
    waits("if only its init container needs an extended resource", withInit("1", other("init", gpus("1"))))
  ),
  ...checking(
    ["sched.filter.resources/zero"],
    [
      fits("to a full node if it requests nothing", { others: besides("4") }),
      fits("if it needs the whole node, and another pod requests nothing", {
        others: [boundPod("neighbour")],
        main: requesting({ cpu: "4", memory: "4Gi" })
      })
    ]
  ),
  withChecks(["sched.filter.resources/fit"], fits("if the node has its huge pages", hugePages("2Mi"))),
  withChecks(
    ["sched.filter.resources/allocatable"],
    waits("if the node has huge pages of another size", hugePages("1Gi"))
  ),
  waits("if it requests less than a millicore of a full node", {
    checks: ["sched.filter.resources/rounding"],
    others: besides("4"),
    main: cpu("0.0001")
  }),
  ...checking(
    ["sched.filter.resources/quantities"],
    [
      waits("if it requests 5e9 bytes of a node's 4Gi", { main: requesting({ memory: "5e9" }) }),
      waits("if it requests an exbibyte", { main: requesting({ memory: "1Ei" }) })
    ]
  ),
  {
    name: "A pod without a nodeSelector is bound to the only node with its extended resource",
    checks: ["sched.filter.resources/allocatable"],
    given: setUp({ node: { allocatable: ownDevice } }),
    when: [createPod("pod", podSpecWith({}, container({ resources: { limits: ownDevice } })))],
    ends: isBound()
  }
]

export const onPort = (rest: Fields = {}): Fields => ({ ports: [{ containerPort: 80, hostPort: 65_535, ...rest }] })
const ports = (theirs: Fields, ours: Fields): Layout => ({
  others: [boundPod("neighbour", { main: onPort(theirs) })],
  main: onPort(ours)
})
const address = { hostIP: "192.0.2.1" }

export const hostPorts: ReadonlyArray<Situation> = [
  withChecks(["sched.filter.ports/free"], waits("if another pod has its host port", ports({ containerPort: 81 }, {}))),
  withChecks(
    ["sched.filter.ports/protocol", "sched.filter.ports/free"],
    fits("if another pod has another host port", ports({ hostPort: 1 }, {}))
  ),
  withChecks(
    ["sched.filter.ports/host"],
    fits("if both pods have a container port without a host port", ports({ hostPort: 0 }, { hostPort: 0 }))
  ),
  withChecks(
    ["sched.filter.ports/protocol"],
    fits("if another pod has its host port with another protocol", ports({ protocol: "UDP" }, {}))
  ),
  ...checking(
    ["sched.filter.ports/address"],
    [
      fits("if another pod has its host port on another address", ports({ hostIP: "192.0.2.2" }, address)),
      waits("if another pod has its host port on the same address", ports(address, address)),
      waits("if another pod has its host port on all addresses", ports({ hostIP: "0.0.0.0" }, address)),
      waits("if it needs a host port on all addresses, and another pod has it on one", ports(address, {}))
    ]
  ),
  waits("if another pod's sidecar has its host port", {
    checks: ["sched.filter.ports/containers"],
    others: [boundPod("neighbour", { spec: { initContainers: [{ ...sidecar("1"), ...onPort() }] } })],
    main: onPort()
  }),
  waits("if another pod has the host port of its second container", {
    checks: ["sched.filter.ports/free"],
    others: [boundPod("neighbour", { main: onPort() })],
    spec: { containers: [container(), other("second", onPort())] }
  }),
  ...["UDP", "SCTP"].map((protocol) =>
    withChecks(
      ["sched.filter.ports/free"],
      waits(`if another pod has its ${protocol} host port`, ports({ protocol }, { protocol }))
    )
  ),
  ...checking(
    ["sched.filter.ports/containers"],
    [
      waits("if another pod has the host port of its sidecar", {
        others: [boundPod("neighbour", { main: onPort() })],
        spec: { initContainers: [{ ...sidecar("1"), ...onPort() }] }
      }),
      fits("if only another pod's init container has its host port", {
        others: [boundPod("neighbour", withInit("1", other("init", onPort())))],
        main: onPort()
      })
    ]
  ),
  ...checking(
    ["sched.filter.ports/free"],
    [
      waits("if a pod in the host's network has its port as a container port", {
        others: [boundPod("neighbour", { spec: { hostNetwork: true }, main: { ports: [{ containerPort: 65_535 }] } })],
        main: onPort()
      }),
      waits("if one pod has its host port, and one with another protocol is gone", {
        others: [
          boundPod("tcp", { main: onPort() }),
          boundPod("udp", { main: onPort({ protocol: "UDP" }) }),
          remove("pods", "udp")
        ],
        main: onPort()
      })
    ]
  )
]
