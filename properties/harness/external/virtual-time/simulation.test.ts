import { expect, it } from "vitest"
import { withoutProxies } from "#harness/external/virtual-time/simulation.ts"

const host = { HTTPS_PROXY: "http://proxy.test", http_proxy: "http://proxy.test", no_proxy: "a.test", HOME: "/home" }
const environmentWith = (own) => ({ ...host, ...withoutProxies(own), ...own })

it("a program sees no proxy variable that its own variables lack", () => {
  expect(environmentWith({ A: "1" })).toEqual({ A: "1", HOME: "/home" })
})

it("a program bypasses the proxy that its own variables name", () => {
  const own = { HTTP_PROXY: "http://own.test" }
  expect(environmentWith(own)).toEqual({ ...own, NO_PROXY: "*", HOME: "/home" })
})
