import { scenario } from "plimsoll"
import { it } from "vitest"

it("a rollout survives the loss of a node", { timeout: 120_000 }, async () => {
  await scenario(new URL("lost-node.scenario.yaml", import.meta.url))
})
