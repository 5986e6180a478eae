/**
 * Keeps this process and its new children on one core. Processes on virtual time take turns, and a switch between two
 * of them costs much more if they are on different cores. It needs Linux.
 */
import { spawnSync } from "node:child_process"
import { readFileSync } from "node:fs"

/** As a list such as "0-3,6". */
export const allowedCores = (): string =>
  /^Cpus_allowed_list:\s*(\S+)/m.exec(readFileSync("/proc/self/status", "utf8"))![1]!

/** The field `processor` of proc_pid_stat(5). The name before it may have spaces. */
const currentCore = (): string => readFileSync("/proc/self/stat", "utf8").split(") ").at(-1)!.split(" ")[36]!

/** A failure, as without util-linux, only costs time. */
const allow = (cores: string): void => {
  spawnSync("taskset", ["--cpu-list", "--pid", cores, String(process.pid)], { stdio: "ignore" })
}

/** Uses the core that the kernel has chosen for this process, so that several workers stay apart. */
export const onOneCore = async <Result>(work: () => Promise<Result>): Promise<Result> => {
  const allowed = allowedCores()
  allow(currentCore())
  try {
    return await work()
  } finally {
    allow(allowed)
  }
}
