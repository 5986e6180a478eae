/** The command line of each member. */
import { existsSync } from "node:fs"
import { resolve } from "node:path"
import { Effect } from "effect"
import type { Topology } from "#harness/generate/run-input.ts"
import { temporaryDirectory } from "#harness/processes/temporary-directory.ts"
import type { BadInput } from "#harness/files/bad-input.ts"
import { runAlone } from "#harness/external/virtual-time/run-alone.ts"

export const clientPort = 2379
const peerPort = 2380

type Command = ReadonlyArray<string>

/** The flags for a setting, in the order in which they are tried. A release that has none keeps its default. */
const settings = {
  etcdSnapshotCount: ["snapshot-count"],
  etcdSnapshotCatchUpEntries: ["snapshot-catchup-entries", "experimental-snapshot-catchup-entries"],
  etcdCompactionBatch: ["compaction-batch-limit", "experimental-compaction-batch-limit"]
} as const satisfies Partial<Record<keyof Topology, Command>>

export type SettingFlags = ReadonlyArray<readonly [setting: keyof typeof settings, flag: string]>

const accepts = (command: Command, flag: string): Effect.Effect<boolean, BadInput> =>
  Effect.gen(function* () {
    const directory = yield* temporaryDirectory("etcd")
    const { how } = yield* runAlone({
      command: [...command, `--${flag}=1`, `--data-dir=${directory}`, "--version"],
      seed: 0
    })
    return how === "with code 0"
  }).pipe(Effect.scoped)

const hasFlag = (command: Command, flag: string): boolean =>
  command.some((word) => word.replace(/^--?/, "").split("=")[0] === flag)

const known = new Map<string, SettingFlags>()

/** Finds out which flags the server takes. A setting that the user has given is left alone. */
export const settingFlagsOf = (command: Command): Effect.Effect<SettingFlags, BadInput> =>
  Effect.gen(function* () {
    const key = JSON.stringify(command)
    if (known.has(key)) return known.get(key)!
    const found: Array<SettingFlags[number]> = []
    for (const setting of Object.keys(settings) as ReadonlyArray<keyof typeof settings>) {
      if (settings[setting].some((flag) => hasFlag(command, flag))) continue
      for (const flag of settings[setting]) {
        if (!(yield* accepts(command, flag))) continue
        found.push([setting, flag])
        break
      }
    }
    known.set(key, found)
    return found
  })

/** A member runs in the directory of its machine. */
const withAbsolutePath = (word: string): string => (word.includes("/") && existsSync(word) ? resolve(word) : word)

/** `addresses` are those of all members. */
export const memberCommand = (
  command: Command,
  flags: SettingFlags,
  topology: Topology,
  addresses: ReadonlyArray<string>,
  member: number
): Command => {
  const urlOf = (index: number, port: number): string => `http://${addresses[index]}:${port}`
  return [
    ...command.map(withAbsolutePath),
    `--name=etcd-${member}`,
    "--data-dir=data",
    `--listen-client-urls=${urlOf(member, clientPort)}`,
    `--advertise-client-urls=${urlOf(member, clientPort)}`,
    `--listen-peer-urls=${urlOf(member, peerPort)}`,
    `--initial-advertise-peer-urls=${urlOf(member, peerPort)}`,
    `--initial-cluster=${addresses.map((_, index) => `etcd-${index}=${urlOf(index, peerPort)}`).join(",")}`,
    ...flags.flatMap(([setting, flag]) => (topology[setting] === undefined ? [] : [`--${flag}=${topology[setting]}`]))
  ]
}
