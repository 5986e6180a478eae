/** Flags that several commands share, and the adapter from an async function to a command handler. */
import { Effect } from "effect"
import { type Argument, Flag } from "effect/cli"
import { BadInput, ExitWith } from "#harness/report/outcome.ts"

/** A flag that is off unless it is given. */
export const toggle = (name: string, description: string): Flag.Flag<boolean> =>
  Flag.Boolean(name).pipe(Flag.withDescription(description), Flag.withDefault(false))

/** Adds the description, and shows the default in it. */
export const defaulted = <A extends string | number>(flag: Flag.Flag<A>, value: A, description: string): Flag.Flag<A> =>
  flag.pipe(Flag.withDescription(`${description} (default: ${value})`), Flag.withDefault(value))

/** Adds the description to a flag that is `undefined` unless it is given. */
export const optional = <A>(flag: Flag.Flag<A>, description: string): Flag.Flag<A | undefined> =>
  flag.pipe(Flag.withDescription(description), Flag.withDefault(undefined))

export const json: Flag.Flag<boolean> = toggle("json", "Print one JSON document instead of text")

/** The values of a command's flags. */
export type Values<Flags> = {
  readonly [K in keyof Flags]: Flags[K] extends Flag.Flag<infer A> | Argument.Argument<infer A> ? A : never
}

/** `run` resolves to the exit code, or rejects with BadInput. */
export const handler = <Given>(run: (given: Given) => Promise<number>) =>
  (given: Given): Effect.Effect<void, unknown> =>
    Effect.flatMap(Effect.tryPromise({ try: () => run(given), catch: (error) => error }),
      (code) => code === 0 ? Effect.void : Effect.fail(new ExitWith({ code })))

/** Throws BadInput if the flag's value is below the minimum. */
export const atLeast = (name: string, value: number | undefined, minimum: number): void => {
  if (value === undefined || value >= minimum) return
  throw new BadInput({ message: `--${name} ${value}: must be at least ${minimum}` })
}
