/** Fixed samples of long lists of test cases. */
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

export const playsEverything: boolean = process.env["PLIMSOLL_TESTS"] === "all"

/** Returns every nth case, or all with PLIMSOLL_TESTS=all. Never sample regressions, planted bugs or releases. */
export const sampleOf = <Case>(cases: ReadonlyArray<Case>, every: number): ReadonlyArray<Case> =>
  cases.filter((_, index) => playsEverything || index % every === 0)
