/** Measures a Node process of its own: the CPU time of its threads and children, with start-up, and its peak memory. */
import { spawnSync } from "node:child_process"
import { readFileSync } from "node:fs"

/** The CPU time after which a large run is stopped. */
export const largeBudget_s = 60 * 60

export interface Usage {
  readonly stdout: string
  readonly cpu_s: number
  /** The peak resident set, in units of 10^9 bytes. */
  readonly memory_GB: number
}

/** Runs before the program. It interrupts it after the budget, and reports on file descriptor 3 when it exits. */
const meter = (budget_s: number): string => `import { readFileSync, writeSync } from "node:fs"
// Linux gives the time of ended children, such as helm, in hundredths of a second: cutime and cstime in proc(5).
const children_s = () => {
  if (process.platform !== "linux") return 0
  const fields = readFileSync("/proc/self/stat", "utf8").split(") ").at(-1).split(" ")
  return (Number(fields[13]) + Number(fields[14])) / 100
}
const usage = () => {
  const { maxRSS, systemCPUTime, userCPUTime } = process.resourceUsage()
  return { cpu_s: (userCPUTime + systemCPUTime) / 1e6 + children_s(), memory_GB: maxRSS * 1024 / 1e9 }
}
const timer = setInterval(() => {
  if (usage().cpu_s < ${budget_s}) return
  clearInterval(timer)
  process.kill(process.pid, "SIGINT")
}, 1000).unref()
process.on("exit", () => writeSync(3, JSON.stringify(usage())))`

/** `args` are Node's. The program must end soon after SIGINT, and print its result then too. */
export const measureProcess = (args: ReadonlyArray<string>, budget_s: number): Usage => {
  const { output: [, stdout, , usage], signal, status } = spawnSync(process.execPath,
    ["--import", `data:text/javascript,${encodeURIComponent(meter(budget_s))}`, ...args],
    { encoding: "utf8", maxBuffer: Infinity, stdio: ["ignore", "pipe", "inherit", "pipe"] })
  if (!stdout || !usage) throw new Error(`node ${args.join(" ")} ended with ${signal ?? status} and without a result`)
  return { stdout, ...JSON.parse(usage) as Omit<Usage, "stdout"> }
}

/** The CPU time of all descendants that have ended. It needs Linux. */
export const childrenCpu_s = (): number => {
  const fields = readFileSync("/proc/self/stat", "utf8").split(") ")[1]!.split(" ")
  return (Number(fields[13]) + Number(fields[14])) / 100
}
