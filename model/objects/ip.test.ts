/** IP addresses and CIDRs as Kubernetes parses and formats them. */
import { describe, expect, it } from "vitest"
import {
  isWithin, parseAddress, parseRange, showAddress, showRange, sizeOf, validateAddress, validateEndpoint, validateRange
} from "#model/objects/ip.ts"

describe("an address", () => {
  it.each([
    ["10.96.0.1", "10.96.0.1"], ["::", "::"], ["::1", "::1"], ["FE80:0:0:0:0:0:0:0abc", "fe80::abc"],
    ["2001:db8:0:0:1:0:0:1", "2001:db8::1:0:0:1"], ["2001:db8:0:1:1:1:1:1", "2001:db8:0:1:1:1:1:1"],
    ["1:0:0:0:0:0:0:0", "1::"], ["::ffff:1.2.3.4", "::ffff:102:304"]
  ])("%s is written %s", (text, canonical) => {
    expect(showAddress(parseAddress(text)!)).toBe(canonical)
  })
  it.each(["10.96.0", "10.96.0.256", "010.1.1.1", "1:2", "1::2::3", "1:2:3:4:5:6:7:8:9", "::g", "a.b.c.d", ""])(
    "%j is none", (text) => {
      expect(parseAddress(text)).toBeUndefined()
    })
  it.each([
    ["1.2.3.4", []], ["1.2.3", [/must be a valid IP/]], ["1.2.3.04", [/leading 0s/]],
    ["2001:DB8::1", [/canonical form \("2001:db8::1"\)/]], ["::ffff:1.2.3.4", [/IPv4-mapped/]]
  ])("%s is valid, or has a cause", (text, complaints) => {
    expect(validateAddress(text, "f").map(({ message }) => message)).toEqual(
      complaints.map((one) => expect.stringMatching(one)))
  })
  it.each([["127.0.0.1", 1], ["0.0.0.0", 1], ["169.254.1.1", 1], ["fe80::1", 1], ["10.0.0.1", 0]])(
    "%s can be an endpoint: %i complaints", (text, complaints) => {
      expect(validateEndpoint(text, "f")).toHaveLength(complaints)
    })
})

describe("a CIDR", () => {
  it("has its addresses and no others", () => {
    const range = parseRange("10.96.0.0/12")!
    expect([sizeOf(range), showRange(range)]).toEqual([1_048_576n, "10.96.0.0/12"])
    expect(["10.96.0.0", "10.111.255.255", "10.112.0.0", "::1"].map((one) => isWithin(range, parseAddress(one)!)))
      .toEqual([true, true, false, false])
  })
  it.each([["10.0.0.0/8", 0], ["10.0.0.1/8", 1], ["10.0.0.0/33", 1], ["10.0.0.0", 1], ["2001:db8::/64", 0]])(
    "%s: %i complaints", (text, complaints) => {
      expect(validateRange(text, "f")).toHaveLength(complaints)
    })
})
