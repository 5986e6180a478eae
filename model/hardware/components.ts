/**
 * hardware/components: a machine's components other than its power and boot chain, each a region of its chart, and
 * their guards.
 */
import { described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import { typed } from "#model/typed.ts"

export type MachineEvent = Judged<EventOf<"machine">>
interface Paced {
  readonly rate: number
}
const { when } = typed<Paced, MachineEvent>()

const nicBecomes = (state: string) =>
  described(`event.nic is "${state}".`, when("machine.nicChanged", (_, { nic }) => nic === state))
const diskBecomes = (state: string) =>
  described(`event.disk is "${state}".`, when("machine.diskChanged", (_, { disk }) => disk === state))
const dimmsBecome = (state: string) =>
  described(`event.dimms is "${state}".`, when("machine.dimmsChanged", (_, { dimms }) => dimms === state))
const pressure = (of: "memory" | "disk" | "pid", isThere: boolean) => described(
  `event.resource is "${of}", and event.present is ${isThere}.`,
  when("machine.pressureChanged", (_, { present, resource }) => resource === of && present === isThere)
)

export const guards = {
  becameUp: nicBecomes("up"),
  becameDown: nicBecomes("down"),
  becameRxOnly: nicBecomes("rxOnly"),
  becameTxOnly: nicBecomes("txOnly"),
  beganToFlap: nicBecomes("flapping"),
  becameOk: diskBecomes("ok"),
  becameSlow: diskBecomes("slow"),
  becameFull: diskBecomes("full"),
  becameReadonly: diskBecomes("readonly"),
  becameFaulty: diskBecomes("io"),
  areSound: dimmsBecome("ok"),
  areCorrected: dimmsBecome("corrected"),
  areLost: dimmsBecome("uncorrected"),
  memoryRunsLow: pressure("memory", true),
  memoryIsFreed: pressure("memory", false),
  spaceRunsLow: pressure("disk", true),
  spaceIsFreed: pressure("disk", false),
  pidsRunLow: pressure("pid", true),
  pidsAreFreed: pressure("pid", false),
  rateIsRight: described(
    "The clock runs at the correct rate: event.rate is 1.",
    when("machine.clockRateChanged", (_, { rate }) => rate === 1)
  ),
  rateIsAnotherWrongOne: described(
    "event.rate is positive, is not 1, and differs from context.rate.",
    when("machine.clockRateChanged", (before, { rate }) => rate > 0 && rate !== 1 && rate !== before.rate)
  ),
  jumps: described("event.by_ms is not 0.", when("machine.clockJumped", (_, { by_ms }) => by_ms !== 0))
}

const fromNic = [
  { guard: "becameUp", target: "up" }, { guard: "becameDown", target: "down" },
  { guard: "becameRxOnly", target: "rxOnly" }, { guard: "becameTxOnly", target: "txOnly" },
  { guard: "beganToFlap", target: "flapping" }
] as const
const otherNic = <Own extends string>(own: Own) => ({
  "machine.nicChanged": fromNic.filter(({ target }) => target !== own)
}) as const

export const nic = {
  initial: "up",
  description: "The network card. Processes and containers keep running in every state.",
  states: {
    up: { description: "Sends and receives.", on: otherNic("up") },
    down: { description: "Neither sends nor receives.", on: otherNic("down") },
    rxOnly: { description: "Receives, but outgoing packets are lost.", on: otherNic("rxOnly") },
    txOnly: { description: "Sends, but incoming packets are lost.", on: otherNic("txOnly") },
    flapping: {
      description: "The carrier is repeatedly lost and restored.",
      initial: "lost",
      on: otherNic("flapping"),
      states: {
        lost: { description: "The carrier is lost: no packets pass.", on: { "machine.carrierFound": "found" } },
        found: { description: "The carrier is back: packets pass.", on: { "machine.carrierLost": "lost" } }
      }
    }
  }
} as const

export const disk = {
  initial: "ok",
  description: "The disk as the kernel sees it.",
  on: {
    "machine.diskChanged": [
      { guard: "becameOk", target: ".ok" }, { guard: "becameSlow", target: ".slow" },
      { guard: "becameFull", target: ".full" }, { guard: "becameReadonly", target: ".readonly" },
      { guard: "becameFaulty", target: ".io" }
    ]
  },
  states: {
    ok: { description: "Reads and writes run at normal speed." },
    slow: { description: "Every fsync takes a hundred times longer." },
    full: { description: "Writes fail with ENOSPC." },
    readonly: { description: "Remounted read-only: writes fail with EROFS." },
    io: { description: "Reads and writes fail with EIO." }
  }
} as const

export const dimms = {
  initial: "ok",
  description: "The memory modules, with error correction (ECC).",
  states: {
    ok: {
      description: "There are no errors, or the faulty pages are retired.",
      on: { "machine.dimmsChanged": [
        { guard: "areCorrected", target: "corrected" }, { guard: "areLost", target: "uncorrected" }
      ] }
    },
    corrected: {
      description: "ECC corrects single-bit errors. They show only in the log.",
      on: { "machine.dimmsChanged": [
        { guard: "areSound", target: "ok" }, { guard: "areLost", target: "uncorrected" }
      ] }
    },
    uncorrected: {
      description: "An uncorrectable error crashed a process or the kernel. The self-test detects it.",
      on: { "machine.dimmsChanged": { guard: "areSound", target: "ok" } }
    }
  }
} as const

const scarce = <Low extends string, Freed extends string>(what: string, enough: string, low: Low, freed: Freed) => ({
  initial: "ok",
  description: what,
  states: {
    ok: { description: enough, on: { "machine.pressureChanged": { guard: low, target: "pressure" } } },
    pressure: {
      description: "The kubelet's eviction threshold is crossed.",
      on: { "machine.pressureChanged": { guard: freed, target: "ok" } }
    }
  }
}) as const
export const memory = scarce("Whether memory is scarce.", "Enough is free.", "memoryRunsLow", "memoryIsFreed")
export const space = scarce("Whether disk space is scarce.", "Enough is free.", "spaceRunsLow", "spaceIsFreed")
export const pids = scarce("Whether process ids are scarce.", "Enough are free.", "pidsRunLow", "pidsAreFreed")

export const clock = {
  initial: "steady",
  description: "The rate of the machine's monotonic clock. The wall clock may be set at any time.",
  on: { "machine.clockJumped": { guard: "jumps", actions: "setWallClock" } },
  states: {
    steady: {
      description: "The clock runs at the correct rate.",
      on: { "machine.clockRateChanged": { guard: "rateIsAnotherWrongOne", target: "drifting", actions: "noteRate" } }
    },
    drifting: {
      description: "The clock runs fast or slow.",
      on: { "machine.clockRateChanged": [
        { guard: "rateIsRight", target: "steady", actions: "noteRate" },
        { guard: "rateIsAnotherWrongOne", actions: "noteRate" }
      ] }
    }
  }
} as const
