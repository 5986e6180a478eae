/** Events of hardware: machines, and the processes that they carry. */
import { Schema } from "effect"

export const HardwareEvent = [
  // Actor "machine/<name>", chart "hardware.machine", entity: the machine's name.
  /** The machine was already serving when the run began. */
  Schema.Struct({ type: Schema.tag("machine.joined"), bootId: Schema.String, machineId: Schema.String }),
  /**
   * The host lost power at once: processes, memory and the page cache are gone; synced disk content remains. `by`: the
   * management controller (BMC), a thermal trip, or the failure of a virtual machine's host. Absent: mains power
   * failed, and the BMC is down too.
   */
  Schema.Struct({ type: Schema.tag("machine.powerLost"),
    by: Schema.optionalKey(Schema.Literals(["bmc", "heat", "host"])) }),
  /** How many of the two power supplies work. The loss of both is `machine.powerLost`. */
  Schema.Struct({ type: Schema.tag("machine.supplyChanged"), delivering: Schema.Literals([1, 2]) }),
  /** The BMC stops responding. The host keeps running. */
  Schema.Struct({ type: Schema.tag("machine.bmcHung") }),
  /** The BMC is reset. The host keeps running. */
  Schema.Struct({ type: Schema.tag("machine.bmcReset") }),
  /** The BMC pressed the power button. The operating system may shut down, or ignore it. */
  Schema.Struct({ type: Schema.tag("machine.softOffAsked") }),
  /** Every unit has stopped or was killed, and the operating system switched the host off. */
  Schema.Struct({ type: Schema.tag("machine.poweredOff") }),
  /** The BMC is up, after mains power returned or after a reset. */
  Schema.Struct({ type: Schema.tag("machine.bmcStarted") }),
  /** The machine and its disk are gone permanently: a virtual machine was deleted or reclaimed. */
  Schema.Struct({ type: Schema.tag("machine.vanished") }),
  /** The BMC or hypervisor powered the host on, and its power-on self-test (POST) begins. */
  Schema.Struct({ type: Schema.tag("machine.poweredOn") }),
  /** POST succeeded, and the boot loader starts. */
  Schema.Struct({ type: Schema.tag("machine.postPassed") }),
  /** POST found an uncorrectable memory error, and the machine halts. */
  Schema.Struct({ type: Schema.tag("machine.postFailed") }),
  /**
   * The boot loader started the kernel, which generated a boot ID. The machine ID is stored on the disk, so a new disk
   * gets a new one, except on a virtual machine, whose hypervisor assigns it.
   */
  Schema.Struct({ type: Schema.tag("machine.kernelLoaded"), bootId: Schema.String, machineId: Schema.String }),
  /** The kernel has started the service manager. */
  Schema.Struct({ type: Schema.tag("machine.initStarted") }),
  /** The service manager starts its units, Plimsoll's processes among them. */
  Schema.Struct({ type: Schema.tag("machine.unitsStarted") }),
  /** The kernel panicked, and every process is gone. */
  Schema.Struct({ type: Schema.tag("machine.panicked") }),
  /** The kernel reboots itself after panic_timeout. */
  Schema.Struct({ type: Schema.tag("machine.panicTimedOut") }),
  /** The operating system began to stop its units, for a reboot or a power-off. */
  Schema.Struct({ type: Schema.tag("machine.shutdownBegan") }),
  /** The kernel hangs: nothing executes, but memory is kept until the host is reset. */
  Schema.Struct({ type: Schema.tag("machine.hung") }),
  /** The host begins POST again, after its units have stopped or, with `by`, after a hard reset. */
  Schema.Struct({ type: Schema.tag("machine.reset"), by: Schema.optionalKey(Schema.Literals(["bmc", "watchdog"])) }),
  /** The CPU began to be throttled because of heat, or has cooled down. */
  Schema.Struct({ type: Schema.tag("machine.cpuChanged"), cpu: Schema.Literals(["ok", "throttled"]) }),
  /** The memory modules report no errors, corrected errors, or an uncorrectable one. */
  Schema.Struct({ type: Schema.tag("machine.dimmsChanged"), dimms: Schema.Literals(["ok", "corrected", "uncorrected"])
  }),
  /** The network card entered the state `nic`. */
  Schema.Struct({ type: Schema.tag("machine.nicChanged"),
    nic: Schema.Literals(["up", "down", "rxOnly", "txOnly", "flapping"]) }),
  /** A flapping NIC lost its carrier. */
  Schema.Struct({ type: Schema.tag("machine.carrierLost") }),
  /** A flapping NIC regained its carrier. */
  Schema.Struct({ type: Schema.tag("machine.carrierFound") }),
  /** The disk entered the state `disk`. */
  Schema.Struct({ type: Schema.tag("machine.diskChanged"),
    disk: Schema.Literals(["ok", "slow", "full", "readonly", "io"]) }),
  /** An empty disk replaced the old one. This happens only while no kernel runs. */
  Schema.Struct({ type: Schema.tag("machine.diskReplaced") }),
  /** The `resource` became scarce if `present` is true, and otherwise is sufficient again. */
  Schema.Struct({ type: Schema.tag("machine.pressureChanged"), resource: Schema.Literals(["memory", "disk", "pid"]),
    present: Schema.Boolean }),
  /** The wall clock was set. The monotonic clock is unaffected. */
  Schema.Struct({ type: Schema.tag("machine.clockJumped"), by_ms: Schema.Number }),
  /** The monotonic clock now runs at `rate`; 1 is the correct rate. */
  Schema.Struct({ type: Schema.tag("machine.clockRateChanged"), rate: Schema.Number }),
  // Actor "machine/<name>", chart "hardware.device", entity: the device's name.
  /** The device stops working. */
  Schema.Struct({ type: Schema.tag("device.failed"), driver: Schema.String, name: Schema.String }),
  /** The device works again. */
  Schema.Struct({ type: Schema.tag("device.repaired"), driver: Schema.String, name: Schema.String }),

  // Actor "machine/<name>", chart "hardware.virtualMachine", entity: the machine's name.
  /** The virtual machine runs on `host`. */
  Schema.Struct({ type: Schema.tag("vm.placed"), host: Schema.String }),
  /** The machine is paused for a live migration. */
  Schema.Struct({ type: Schema.tag("vm.paused") }),
  /** The live migration is over, and the machine continues on `host`. */
  Schema.Struct({ type: Schema.tag("vm.resumed"), host: Schema.String }),
  /** The machine's host failed. */
  Schema.Struct({ type: Schema.tag("vm.hostFailed") }),
  /** The machine is restarted on another host. */
  Schema.Struct({ type: Schema.tag("vm.restarted"), host: Schema.String }),
  /** A spot instance is notified that it will be reclaimed. */
  Schema.Struct({ type: Schema.tag("vm.noticed"), notice_ms: Schema.Number }),
  /** The provider reclaimed the spot instance. */
  Schema.Struct({ type: Schema.tag("vm.reclaimed") }),
  /** The notice is withdrawn. */
  Schema.Struct({ type: Schema.tag("vm.kept") }),
  // Actor "machine/<name>", chart "hardware.process", entity: the process's name.
  /** The machine started the process. `incarnation` counts its starts, from 1. */
  Schema.Struct({ type: Schema.tag("process.started"), process: Schema.String, incarnation: Schema.Number }),
  /**
   * The process ended without cleanup. `reason`: "killed", "panic", "SIGBUS", a failure of its machine ("power lost",
   * "kernel panic", "reset"), or the message with which it exited.
   */
  Schema.Struct({ type: Schema.tag("process.crashed"), process: Schema.String, reason: Schema.String }),
  /** The process received SIGTERM. */
  Schema.Struct({ type: Schema.tag("process.terminating"), process: Schema.String }),
  /** The process exited gracefully after SIGTERM. */
  Schema.Struct({ type: Schema.tag("process.stopped"), process: Schema.String }),
  /** The process stopped executing, as after SIGSTOP. Its clock keeps running. */
  Schema.Struct({ type: Schema.tag("process.paused"), process: Schema.String }),
  /** The process continues after a pause. */
  Schema.Struct({ type: Schema.tag("process.resumed"), process: Schema.String })
] as const
