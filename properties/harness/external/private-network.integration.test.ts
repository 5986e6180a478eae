import { text } from "node:stream/consumers"
import { expect, it } from "vitest"
import { programNetwork } from "#harness/external/private-network.ts"

it("loses no byte of a server that speaks first, when several connections open at once", async () => {
  const network = await programNetwork({ hostNetwork: false })
  const server = (await network.listen()).on("connection", (socket) => socket.end("hello"))
  const greetings = Array.from({ length: 20 }, async () => text(await network.connect(server.address().port)))
  expect(await Promise.all(greetings).finally(() => server.close())).toEqual(Array(20).fill("hello"))
})
