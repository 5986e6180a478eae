/**
 * Ends a command whose user's callback does not return. The callback blocks the main thread, and with it the handlers
 * of signals and timers. So a second thread watches which callback runs, and interrupts the main thread.
 */
import { Worker } from "node:worker_threads"

/** The exit code of a worker process that has reported such a callback. Its parent then ends too. */
export const stuckWorkerCode = 65

/** ASSUMED: a callback takes microseconds. Ctrl-C and --minutes wait no longer than this for one that computes. */
const computing_max_ms = 4_000
/** For a callback that waits without computing, or that a busy machine gives little time. */
const waiting_max_ms = 15_000
const poll_ms = 250

/** The number of the running callback or 0, and the count of all calls. */
const state = new Int32Array(new SharedArrayBuffer(8))
const numbers = new Map<string, number>()
let exitCode: number | undefined
let watcher: Worker | undefined

/**
 * The second thread. It counts its own polls instead of reading a clock, so that a suspended process is not blamed.
 * The inspector can interrupt JavaScript, but not a call such as execSync, which only a signal ends.
 */
const watch = `
const { parentPort, workerData: { state, limits, exitCode } } = require("node:worker_threads")
const names = new Map()
parentPort.on("message", ([number, name]) => names.set(number, name))
const cpu_ms = () => process.cpuUsage().user / 1000
let [call, polls, began_ms] = [0, 0, 0]
const timer = setInterval(() => {
  const [running, calls] = [Atomics.load(state, 0), Atomics.load(state, 1)]
  if (running === 0 || calls !== call) return void ([call, polls, began_ms] = [calls, 0, cpu_ms()])
  const waited_ms = ++polls * limits.poll_ms
  if (Math.min(waited_ms, cpu_ms() - began_ms) < limits.computing_max_ms && waited_ms < limits.waiting_max_ms) return
  clearInterval(timer)
  const seconds = Math.round(waited_ms / 1000)
  require("node:fs").writeSync(2, "plimsoll: " + names.get(running) + " has not returned after " + seconds + " s\\n")
  setTimeout(() => process.kill(process.pid, "SIGKILL"), 3000)
  const session = new (require("node:inspector").Session)()
  session.connectToMainThread()
  session.post("Runtime.evaluate", { expression: "setTimeout(() => process.exit(" + exitCode + "), 50)" })
  session.post("Runtime.terminateExecution")
  session.disconnect()
}, limits.poll_ms)
`

/** Only the `plimsoll` command calls this. A test runner's process is not Plimsoll's to end. */
export const endOnStuckCallback = (code: number): void => {
  // A breakpoint in a callback looks the same.
  if (!process.execArgv.some((flag) => flag.startsWith("--inspect"))) exitCode = code
}

/** Returns the number for `enterCallback`. `name` is the subject of the message. */
export const registerCallback = (name: string): number => {
  const known = numbers.get(name)
  if (known !== undefined) return known
  const number = numbers.size + 1
  numbers.set(name, number)
  if (exitCode === undefined) return number
  const workerData = { state, exitCode, limits: { computing_max_ms, waiting_max_ms, poll_ms } }
  watcher ??= new Worker(watch, { eval: true, execArgv: [], workerData })
  watcher.unref()
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- It is a thread, and no window.
  watcher.postMessage([number, name])
  return number
}

/** Returns the number of the callback that was running, for `leaveCallback`. */
export const enterCallback = (number: number): number => {
  const outer = state[0]!
  state[0] = number
  if (outer === 0) state[1]!++
  return outer
}

export const isInCallback = (): boolean => state[0] !== 0

export const leaveCallback = (outer: number): void => {
  state[0] = outer
}
