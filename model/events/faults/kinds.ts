/** The schema of each kind of fault. */
import { Schema } from "effect"
import { Moment } from "#model/events/moment.ts"

/** `upon`: an event trigger, armed from `at_ms` on; see ../faults.ts. */
const base = { id: Schema.Number, at_ms: Schema.Number, upon: Schema.optionalKey(Moment) }
/** Without `duration_ms` the fault lasts until a later phase heals it. */
const lasting = { ...base, duration_ms: Schema.optionalKey(Schema.Number) }

const requestOutcomes = ["error", "refused", "throttled", "conflict", "timeout", "lost", "stall"] as const
export const requestVerbs =
  ["get", "list", "watch", "create", "update", "patch", "delete", "deletecollection"] as const

export const kinds = [
  /** SIGKILL. The machine's supervisor restarts the process after `restart_ms`. */
  Schema.Struct({ ...base, type: Schema.tag("process.crash"), process: Schema.String, restart_ms: Schema.Number }),
  /** SIGTERM, and then a restart. */
  Schema.Struct({ ...base, type: Schema.tag("process.restart"), process: Schema.String, restart_ms: Schema.Number }),
  /** SIGSTOP, then SIGCONT. The process's clock keeps running while its tasks and messages wait. */
  Schema.Struct({ ...lasting, type: Schema.tag("process.pause"), process: Schema.String }),
  /** One of the two power supplies fails. The machine loses power if both do. */
  Schema.Struct({ ...lasting, type: Schema.tag("supply.fail"), machine: Schema.String, feed: Schema.Literals(["a", "b"])
  }),
  /** The management controller stops responding. When the fault ends it is reset, and is unavailable for minutes. */
  Schema.Struct({ ...lasting, type: Schema.tag("bmc.fail"), machine: Schema.String }),
  /** An administrator powers the machine off, and on when the fault ends. `heeds`: the OS shuts down gracefully. */
  Schema.Struct({ ...lasting, type: Schema.tag("machine.switchOff"), machine: Schema.String, heeds: Schema.Boolean }),
  /** The machine loses power. */
  Schema.Struct({ ...lasting, type: Schema.tag("machine.powerLoss"), machine: Schema.String }),
  /** The kernel panics. */
  Schema.Struct({ ...base, type: Schema.tag("machine.kernelPanic"), machine: Schema.String }),
  /** The machine reboots. */
  Schema.Struct({ ...base, type: Schema.tag("machine.reboot"), machine: Schema.String }),
  // Parts of a machine fail. They are repaired when the fault ends.
  /** A memory module reports errors. They are corrected, or one of them hits a process or the kernel. */
  Schema.Struct({ ...lasting, type: Schema.tag("memory.fail"), machine: Schema.String,
    hits: Schema.Literals(["nothing", "process", "kernel"]) }),
  /** A device, such as a GPU, stops working and leaves its ResourceSlice. */
  Schema.Struct({ ...lasting, type: Schema.tag("device.fail"), machine: Schema.String, device: Schema.String }),
  /** The CPUs are throttled. `trips`: they overheat until the power is cut. */
  Schema.Struct({ ...lasting, type: Schema.tag("cooling.fail"), machine: Schema.String, trips: Schema.Boolean }),
  /**
   * The kernel hangs. A watchdog resets the machine if there is one; otherwise an administrator does when the fault
   * ends.
   */
  Schema.Struct({ ...lasting, type: Schema.tag("kernel.hang"), machine: Schema.String, isWatched: Schema.Boolean }),
  // The machine runs short of memory, disk space or process ids, regardless of what its pods use.
  Schema.Struct({ ...lasting, type: Schema.tag("machine.pressure"), machine: Schema.String,
    resource: Schema.Literals(["memory", "disk", "pid"]),
    /** Only the kubelet's soft eviction threshold is crossed. */
    isSoft: Schema.optionalKey(Schema.Literal(true)) }),
  /** No packet passes from a machine in `from` to one in `to`, nor back unless `oneWay` is set. */
  Schema.Struct({ ...lasting, type: Schema.tag("network.partition"), from: Schema.Array(Schema.String),
    to: Schema.Array(Schema.String), oneWay: Schema.Boolean }),
  /** Datagrams between the two machines are lost with this probability; stream frames are delayed by resending. */
  Schema.Struct({ ...lasting, type: Schema.tag("network.loss"), from: Schema.String, to: Schema.String,
    probability: Schema.Number }),
  /** Packets between the two machines are delayed. */
  Schema.Struct({ ...lasting, type: Schema.tag("network.slow"), from: Schema.String, to: Schema.String,
    latency_ms: Schema.Number }),
  /** Every connection between the two machines is reset, and both ends notice. */
  Schema.Struct({ ...base, type: Schema.tag("network.reset"), from: Schema.String, to: Schema.String }),
  /** Every connection between the two machines becomes half-open: neither end notices. */
  Schema.Struct({ ...base, type: Schema.tag("network.halfOpen"), from: Schema.String, to: Schema.String }),
  /** The machine's network interface is down, or works in only one direction. */
  Schema.Struct({ ...lasting, type: Schema.tag("nic.fail"), machine: Schema.String,
    state: Schema.Literals(["down", "rxOnly", "txOnly"]) }),
  /** The carrier is lost and regained repeatedly, as with a bad cable. */
  Schema.Struct({ ...lasting, type: Schema.tag("nic.flap"), machine: Schema.String }),
  // The load balancer sends new connections to this backend only, healthy or not.
  Schema.Struct({ ...lasting, type: Schema.tag("balancer.pin"), backend: Schema.String }),
  /** The disk is slow, full or read-only, or has I/O errors. */
  Schema.Struct({ ...lasting, type: Schema.tag("disk.fail"), machine: Schema.String,
    state: Schema.Literals(["slow", "full", "readonly", "io"]) }),
  /** The disk is replaced by an empty one; the machine is rebooted with it. */
  Schema.Struct({ ...base, type: Schema.tag("disk.lose"), machine: Schema.String }),
  /** The machine's wall clock jumps. */
  Schema.Struct({ ...base, type: Schema.tag("clock.jump"), machine: Schema.String, by_ms: Schema.Number }),
  /** `rate`: 1 is exact, and 1.02 gains two percent. Leader election needs a ratio below 1.5 between any two clocks. */
  Schema.Struct({ ...lasting, type: Schema.tag("clock.rate"), machine: Schema.String, rate: Schema.Number }),
  /** The image registry is down. */
  Schema.Struct({ ...lasting, type: Schema.tag("registry.fail"),
    /** A pull does not fail, but lasts until the fault has ended. */
    stalls: Schema.optionalKey(Schema.Literal(true)) }),
  // All containers of a machine are killed, as by a kernel that is out of memory.
  Schema.Struct({ ...base, type: Schema.tag("containers.kill"), machine: Schema.String }),
  // The container runtime responds slowly.
  Schema.Struct({ ...lasting, type: Schema.tag("runtime.slow"), machine: Schema.String, latency_ms: Schema.Number }),
  /**
   * A process's watch stalls. An HTTP/2 stream has its own flow-control window (RFC 9113 §5.2), so other requests and
   * streams on the connection are unaffected. A process that restarts meanwhile lists again, and its new watch stalls
   * too. Every event is delivered eventually and in order. If the connection ends, the watch resumes from its last
   * revision, and relists only if the server no longer has that revision.
   *
   * `resource`: only watches of that resource. For an API server the fault affects its etcd watches, which share one
   * stream. With `expires`, a client's watch that has missed an event loses its events, and ends with 410 Gone when
   * the fault ends. That happens to a watcher that falls too far behind.
   */
  Schema.Struct({ ...lasting, type: Schema.tag("watch.hold"), process: Schema.String,
    resource: Schema.optionalKey(Schema.String), expires: Schema.optionalKey(Schema.Boolean) }),
  /** Live migration, which pauses the machine briefly. */
  Schema.Struct({ ...base, type: Schema.tag("vm.migrate"), machine: Schema.String }),
  /** The host fails, so the machine loses power. Another host starts it when the fault ends. */
  Schema.Struct({ ...lasting, type: Schema.tag("host.fail"), machine: Schema.String }),
  /** The machine gets a termination notice, and is reclaimed after `notice_ms` unless the fault ends first. */
  Schema.Struct({ ...lasting, type: Schema.tag("vm.reclaim"), machine: Schema.String, notice_ms: Schema.Number }),
  /** The machine's host is gone, or was assigned to another customer. */
  Schema.Struct({ ...base, type: Schema.tag("machine.lose"), machine: Schema.String }),
  /** The API returns errors, throttles, executes requests without responding, or has no capacity for more machines. */
  Schema.Struct({ ...lasting, type: Schema.tag("cloud.trouble"),
    trouble: Schema.Literals(["failing", "throttling", "silent", "soldOut"]) }),
  /**
   * A fault on single requests: those of a client to an API server, or those of an API server to etcd. Other requests
   * on the same connection are unaffected.
   * The fault waits from `at_ms` on, and is injected when the `nth` matching request is sent. Its events name the
   * process, verb and resource of that request. If no such request is sent before the safety phase ends, it has no
   * event.
   *
   * `process`: the client, or a component ("kubelet", "user") for any of its processes. For "api-server" the requests
   * are those to etcd, which may come from an admission plugin, with the verb of their effect on the key. `resource`
   * may name a subresource, as in "pods/status". Without `verb`, any verb matches; without `resource`, any resource but
   * Leases. With `namespace`, only a client's requests in that namespace match.
   *
   * Except with "stall", further matching requests of that process have the same outcome for `duration_ms`, which is
   * `for` in a scenario. `outcome` is one of these:
   * - "error": 500, without effect. etcd reports that it has no leader, or cancels a watch.
   * - "refused": the connection is refused, so the request is never sent. Not for etcd.
   * - "throttled": 429 with Retry-After, as from API Priority and Fairness. Not for etcd.
   * - "conflict": another client annotates the object first, so the server responds with 409. It matches only requests
   *   that are conditional on a resourceVersion. Not for etcd.
   * - "timeout": the request takes effect, but the response is 504, or etcd's timeout error.
   * - "lost": the request takes effect, and no response arrives.
   * - "stall": the request is held for `duration_ms` while later ones pass. It is dropped if its client gives up.
   */
  Schema.Struct({ ...lasting, type: Schema.tag("request.fail"), process: Schema.String,
    verb: Schema.optionalKey(Schema.Literals(requestVerbs)), resource: Schema.optionalKey(Schema.String),
    namespace: Schema.optionalKey(Schema.String), nth: Schema.Number, outcome: Schema.Literals(requestOutcomes) })
] as const
