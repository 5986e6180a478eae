/** Checks the limits of the exemption for two Services that share an address or port. */
import { describe, expect, it } from "vitest"
import { serviceProperties } from "#properties/kubernetes/api-server/services.ts"
import { broken, Commits, type Given, named } from "#properties/testing/history.ts"

const property = named(serviceProperties, "api-server.service-allocations-unique")
const objectOf = (name: string, uid: string, spec: object) =>
  ({ kind: "Service", metadata: { name, namespace: "default", uid }, spec, status: {} })
const late_ms = 600_000

const address = { kind: "IPAddress", metadata: { name: "10.0.0.7", uid: "ip" },
  spec: { parentRef: { name: "a", namespace: "default" } }, status: {} }
const range = (...data: ReadonlyArray<number>) => ({ ...objectOf("servicenodeports", "range", {}), data })

it.each([["kubectl", false], ["kube-apiserver", true]])("an IPAddress that %s deleted", (writer, isReported) => {
  const commits = new Commits()
  const service = (name: string) => commits.put(0, "services", objectOf(name, name, { clusterIPs: ["10.0.0.7"] }))
  const [taken, first, freed] = [commits.put(0, "ipaddresses", address), service("a"),
    commits.drop(0, "ipaddresses", address)]
  const lines = [taken, first, freed.with(2, { ...freed[2], writer }), service("b")]
  expect(broken(property, lines) !== undefined).toBe(isReported)
})

describe.each([
  { what: "an address", spec: { clusterIPs: ["10.0.0.7"] },
    take: (commits: Commits) => commits.put(0, "ipaddresses", address),
    free: (commits: Commits) => commits.drop(late_ms, "ipaddresses", address) },
  { what: "a port", spec: { ports: [{ nodePort: 30_007 }] },
    take: (commits: Commits) => commits.put(0, "ranges", range(30_007)),
    free: (commits: Commits) => commits.put(late_ms, "ranges", range()) }
])("$what", ({ free, spec, take }) => {
  /** "+a1" creates the Service a with the uid a1; "-a1" deletes it. */
  const violationOf = (...steps: ReadonlyArray<string>) => {
    const commits = new Commits()
    return broken(property, steps.map((step): Given => step === "taken" ? take(commits)
      : step === "freed" ? free(commits)
      : commits[step[0] === "+" ? "put" : "drop"](late_ms, "services", objectOf(step[1]!, step.slice(1), spec))))
  }

  it("that was freed before its Service committed may go to a second Service, and then to a third", () => {
    expect(violationOf("taken", "freed", "+b1", "+a1", "-b1", "+c1")).toBeUndefined()
  })
  it("may be shared for one late write, but not forever", () => {
    expect(violationOf("taken", "freed", "+b1", "+a1", "-b1", "-a1", "+b2", "+a2")).toContain("both have")
  })
  it("that an earlier Service with that name held for long gives no exemption", () => {
    expect(violationOf("taken", "+a1", "-a1", "freed", "+b1", "+a2")).toContain("both have")
  })
})
