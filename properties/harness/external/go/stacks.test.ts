import { expect, it } from "vitest"
import { purposeOf } from "#harness/external/go/stacks.ts"

const timer = ["time.newTimer", "time.NewTimer", "k8s.io/utils/clock.RealClock.NewTimer"]
const ticker = ["time.newTimer", "time.NewTicker", "k8s.io/utils/clock.RealClock.NewTicker"]
const waitingLoop = "k8s.io/client-go/util/workqueue.(*delayingType[...]).waitingLoop"
const elector = "k8s.io/client-go/tools/leaderelection.(*LeaderElector)"

it.each([
  ["resync", [...timer, "k8s.io/client-go/tools/cache.(*Reflector).resyncChan"]],
  ["routine", [...timer, "k8s.io/apimachinery/pkg/util/wait.BackoffUntilWithContext", `${elector}.renew`]],
  ["routine", [...ticker, waitingLoop]],
  ["work", [...timer, waitingLoop]],
  ["work", ["time.Sleep", "main.onStartedLeading", `${elector}.Run`]],
  ["work", timer]
])("a timer is for %s if %j set it", (purpose, callers) => {
  expect(purposeOf(callers)).toBe(purpose)
})
