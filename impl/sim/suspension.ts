/**
 * Suspends a fiber until the simulator resumes it. Equivalent to Effect.callback at half the cost, which matters
 * because sleeping and taking from a mailbox are the hottest fiber operations. It does what Effect.yieldNowWith does,
 * plus cancellation. The two fiber methods that it calls are not in Effect's public types. No other file may call them
 * (tidy.test.ts). The library runs on the user's copy of effect, so package.json admits only the minor releases that
 * have them, and peers.integration.test.ts plays runs on the oldest and the newest. It patches nothing, so other users
 * of Effect in the process are not affected.
 */
import { type Effect, Effectable, type Fiber } from "effect"

interface Waiting {
  readonly evaluate: (effect: Effect.Effect<unknown, unknown>) => void
  readonly yieldWith: (cleanUp: () => void) => Effect.Effect<never>
}

/** Starts the wait, and returns the cleanup to run when the fiber is resumed or interrupted. */
type Register<A, E> = (resume: (result: Effect.Effect<A, E>) => void) => () => void

/** Returns the result if it is already available, so that the fiber need not suspend. */
type Poll<A, E> = () => Effect.Effect<A, E> | undefined

type Suspended = Effect.Effect<unknown, unknown> & {
  readonly register: Register<unknown, unknown>
  readonly poll: Poll<unknown, unknown> | undefined
}

const prototype = Effectable.Prototype<Suspended>({
  label: "Suspension",
  evaluate(fiber: Fiber.Fiber<unknown, unknown>) {
    const ready = this.poll?.()
    if (ready !== undefined) return ready
    const waiting = fiber as unknown as Waiting
    let isWaiting = true
    const cleanUp = this.register((result) => {
      if (!isWaiting) return
      isWaiting = false
      waiting.evaluate(result)
    })
    return waiting.yieldWith(() => {
      isWaiting = false
      cleanUp()
    })
  }
})

/** `register` must not call `resume` synchronously. After the cleanup has run, `resume` does nothing. */
export const suspension = <A, E = never>(register: Register<A, E>, poll?: Poll<A, E>): Effect.Effect<A, E> => {
  const effect = Object.create(prototype)
  effect.register = register
  effect.poll = poll
  return effect
}
