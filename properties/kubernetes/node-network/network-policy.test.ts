import * as fc from "fast-check"
import { afterEach, expect, it, vi } from "vitest"
import { Directory } from "#impl/sim/node-network/directory.ts"
import { PacketFilter } from "#impl/sim/node-network/packet-filter.ts"
import { allowsEgress, allowsIngress, partyOf } from "#model/node-network/network-policy.ts"
import { play, policy, service, workload } from "#properties/testing/applications.ts"

const few = (item) => fc.array(item, { maxLength: 2 })
const partial = (fields) => fc.record(fields, { requiredKeys: [] })
const name = fc.constantFrom("a", "b")
const selector = fc.constantFrom(
  {},
  { matchLabels: { is: "a" } },
  { matchExpressions: [{ key: "is", operator: "NotIn", values: ["a"] }] }
)
const peers = few(
  fc.oneof(
    fc.record({ podSelector: selector }),
    fc.record({ namespaceSelector: selector, podSelector: selector }, { requiredKeys: ["namespaceSelector"] }),
    fc.record({
      ipBlock: fc.record({
        cidr: fc.constantFrom("0.0.0.0/0", "10.0.1.0/24", "::/0"),
        except: few(fc.constantFrom("10.0.1.0/25", "10.0.2.1/32"))
      })
    })
  )
)
const ports = few(
  fc.constantFrom({}, { port: 80 }, { port: 80, endPort: 81 }, { port: "http" }, { port: 80, protocol: "UDP" })
)
const policies = fc.array(
  fc.record({
    namespace: name,
    spec: fc.record({
      podSelector: selector,
      policyTypes: fc.subarray(["Ingress", "Egress"], { minLength: 1 }),
      ingress: few(partial({ from: peers, ports })),
      egress: few(partial({ to: peers, ports }))
    })
  }),
  { minLength: 1, maxLength: 4 }
)
const port = fc.constantFrom(79, 80, 81, 82)
const pod = (ip) =>
  fc.tuple(name, name, port, fc.nat(7)).map(([namespace, is, containerPort, chance]) => ({
    kind: "Pod",
    metadata: { uid: ip, namespace, labels: { is } },
    status: { podIP: ip },
    spec: { hostNetwork: chance === 0, containers: [{ ports: [{ name: "http", containerPort }] }] }
  }))

afterEach(() => vi.restoreAllMocks())

it("the packet filter agrees with the specification", async () => {
  const verdicts = new Set()
  await fc.assert(
    fc.property(policies, pod("10.0.1.1"), pod("10.0.2.1"), port, (generated, client, server, number) => {
      const stored = generated.map(({ namespace, spec }, i) => ({
        apiVersion: "networking.k8s.io/v1",
        kind: "NetworkPolicy",
        metadata: { uid: `${i}`, namespace },
        spec
      }))
      const namespaces = ["a", "b"].map((is) => ({
        apiVersion: "v1",
        kind: "Namespace",
        metadata: { uid: is, name: is, labels: { is } }
      }))
      const directory = new Directory()
      for (const value of [...stored, ...namespaces, client, server]) directory.committed({ value })
      const hosts = [client, server].map(({ metadata, status }) => ({ ip: status.podIP, podUid: metadata.uid }))
      const [from, to] = [client, server].map((end) => partyOf(end, { is: end.metadata.namespace }))
      const denial = new PacketFilter(directory).denial(...hosts, number)
      verdicts.add(denial?.direction)
      return (
        (denial === undefined) ===
        [allowsEgress, allowsIngress].every((allows) => allows(stored, { from, to, port: number }))
      )
    }),
    { seed: 1, numRuns: 3_000 }
  )
  expect(verdicts.size).toBe(3)
})

const violated = (opened) => {
  const objects = [workload("web"), service("web"), policy("web", { ingress: [{ ports: [{ port: opened }] }] })]
  return play(objects, [], { checksCluster: true }).violations.map(({ broken }) => broken.id)
}

it("a correct drop violates only the application's property", () => {
  expect(violated(80)).toEqual(["app.requests-succeed"])
})

it.each([
  ["node-network.policy-enforced", 80, undefined],
  ["node-network.policy-drops-only-forbidden", 8080, { direction: "Ingress", policies: [] }]
])("%s catches a broken filter", (id, opened, denial) => {
  vi.spyOn(PacketFilter.prototype, "denial").mockReturnValue(denial)
  expect(violated(opened)).toEqual([id])
})
