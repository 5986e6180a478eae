/** Cleans up after a Plimsoll process that ends without running its finalizers, as after SIGKILL. */
import { spawn } from "node:child_process"
import { childEnvironment } from "#harness/processes/environment.ts"
import { isPosix } from "#harness/processes/posix.ts"

/**
 * Starts a shell that runs `script`, with `argument` as $1, when this process has ended: the kernel then closes the
 * shell's input. Returns the function that cancels this. It does nothing on a system without /bin/sh.
 */
export const startWatchdog = (script: string, argument: string): (() => void) => {
  if (!isPosix()) return () => {}
  const shell = spawn("/bin/sh", ["-c", `read -r _; ${script}`, "plimsoll-watchdog", argument], {
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
    env: childEnvironment()
  })
  shell.on("error", () => {}).unref()
  return () => {
    if (shell.pid !== undefined) shell.kill("SIGKILL")
  }
}
