/** Divides a long list of simulations between the Vitest projects `unit` and `simulations`. */
import { inject } from "vitest"

declare module "vitest" {
  interface ProvidedContext {
    runsSample: boolean
  }
}

const sampleEvery = 8

/** Returns a fixed sample in `unit`, and the other cases in `simulations`. List the file in vitest.config.ts. */
export const ofThisProject = <Case>(cases: ReadonlyArray<Case>): ReadonlyArray<Case> =>
  cases.filter((_, index) => (index % sampleEvery === 0) === inject("runsSample"))
