/** How long a command line sleeps, alone or as the script of `sh -c`. */
import { predict } from "#model/objects/programs/shell.ts"

export interface Sleep {
  /** The sum of the sleeps; Infinity if the command never ends. */
  readonly sleep_ms: number
  /** The command runs no program of the image. */
  readonly isAll: boolean
}

/** Undefined if the command does not sleep. */
export const sleepOf = (command: ReadonlyArray<string> = []): Sleep | undefined => {
  const { isPlain, sleep_ms } = predict(command)
  return sleep_ms === undefined ? undefined : { sleep_ms, isAll: isPlain }
}
