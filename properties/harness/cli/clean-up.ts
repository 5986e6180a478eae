/** plimsoll clean-up: removes what `check --kubeconfig` has left in a cluster. */
import { Command, Flag } from "effect/cli"
import { handler, json, optional, type Values } from "#harness/cli/commands/flags.ts"
import { plural } from "#harness/counts.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { CannotRecord } from "#harness/modes/judge/record/errors.ts"

const flags = {
  kubeconfig: Flag.String("kubeconfig").pipe(Flag.withDescription("Path of the kubeconfig that the check has used")),
  context: optional(Flag.String("context"), "Context of the kubeconfig (default: its current context)"),
  json
}

const inconclusive = 5

const removeAll = async (given: Values<typeof flags>): Promise<number> => {
  const { removeLeftovers } = await import("#harness/modes/component/whole-cluster/leftovers.ts")
  let shown: number | undefined
  const showProgress = (left: number): void => {
    if (!given.json && left !== shown) console.error(`plimsoll: ${plural(left, "object")} left to remove`)
    shown = left
  }
  const showWait = (): void => {
    if (!given.json) console.error("plimsoll: waiting to see which checks still run")
  }
  const removal = await removeLeftovers(given, showProgress, showWait).catch((error: unknown) => {
    throw error instanceof CannotRecord ? new BadInput({ message: error.message }) : error
  })
  const { left, running, server } = removal
  const lines = [
    ...running.map((prefix) => `the check ${prefix} still runs, and keeps its objects`),
    ...left.map((what) => `not removed: ${what}`),
    ...(left.length === 0 ? [`${server} has no object of a check that has ended`] : [])
  ]
  console.log(given.json ? JSON.stringify(removal) : lines.join("\n"))
  return left.length === 0 ? 0 : inconclusive
}

export const cleanUp = Command.make("clean-up", flags, handler(removeAll)).pipe(
  Command.withDescription("Remove the objects that a killed check --kubeconfig has left in a cluster")
)
