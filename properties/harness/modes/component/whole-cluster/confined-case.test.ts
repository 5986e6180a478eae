import { expect, it } from "vitest"
import { enforcedViolationOf } from "#impl/api-server/admission/pod-security.ts"
import { confined } from "#harness/modes/component/whole-cluster/confined-case.ts"
import { partsOf, whyNotConfinable } from "#harness/modes/component/whole-cluster/confinement.ts"
import { checkLabel, idInCluster, isOfAnyCheck, newPrefix } from "#harness/modes/component/whole-cluster/names.ts"
import { casesIn, suites } from "#properties/cases/suites.ts"

const originals = suites.flatMap(casesIn).filter((one) => whyNotConfinable(one) === undefined)
const requestsOf = (cases) => cases.flatMap(({ given, when = [] }) => [...given, ...when].map(({ request }) => request))
const cases = originals.map((one) => confined(one, "check"))
const requests = requestsOf(cases)
const created = (resource, among = requests) =>
  among.filter((one) => one.verb === "create" && one.resource === resource && !one.subresource).map((one) => one.object)

it("no Node of a case is ever without the check's taints, or in a load balancer", () => {
  const patches = requests.filter(({ patch, resource }) => resource === "nodes" && patch?.spec?.taints !== undefined)
  const specs = [...created("nodes"), ...patches.map(({ patch }) => patch)].map(({ spec }) => spec)
  const guardsOf = ({ taints }) => taints.filter(({ key }) => key === checkLabel).map(({ effect }) => effect)
  expect(patches.length).toBeGreaterThan(20)
  expect(new Set(specs.map((spec) => guardsOf(spec).join()))).toEqual(new Set(["NoSchedule,NoExecute"]))
  const isExcluded = ({ metadata }) => "node.kubernetes.io/exclude-from-external-load-balancers" in metadata.labels
  expect(created("nodes").every(isExcluded)).toBe(true)
})

it("each pod that the scheduler takes has a priority below that of any user's pod", () => {
  const priorities = cases
    .filter(({ component }) => component === "scheduler")
    .flatMap((one) => {
      const own = requestsOf([one])
      const values = new Map(created("priorityclasses", own).map(({ metadata, value }) => [metadata.name, value]))
      const scheduled = created("pods", own).filter(({ spec }) => !spec.nodeName && !spec.schedulerName)
      return created("nodes", own).length === 0 ? [] : scheduled.map(({ spec }) => values.get(spec.priorityClassName))
    })
  expect(priorities.length).toBeGreaterThan(700)
  expect(priorities.filter((priority) => !(priority < -2_000_000_000 && priority > -(2 ** 31)))).toEqual([])
})

it("the pods meet Pod Security restricted, unless their case is about the host's network", () => {
  const namespace = { metadata: { labels: { "pod-security.kubernetes.io/enforce": "restricted" } } }
  const refused = (among) =>
    among
      .filter(({ verb }) => verb === "create")
      .flatMap(partsOf)
      .filter((spec) => Array.isArray(spec.containers) && !/hostPort|hostNetwork/.test(JSON.stringify(spec)))
      .flatMap((spec) => enforcedViolationOf({ metadata: {}, spec }, namespace) ?? [])
  expect(refused(requestsOf(originals)).length).toBeGreaterThan(1_000)
  expect(refused(requests)).toEqual([])
})

it("each object that a case creates has the check's label, unless it is a copy", () => {
  const objects = requests.filter(({ subresource, verb }) => verb === "create" && !subresource).map((one) => one.object)
  const own = objects.filter(({ metadata }) => typeof metadata.labels !== "string")
  expect(new Set(own.map(({ metadata }) => metadata.labels[checkLabel]))).toEqual(new Set(["check"]))
})

it("the names of every case are recognized as a check's, and a user's are not", () => {
  const isOwn = (name) => isOfAnyCheck({ metadata: { name } })
  const ids = originals.map(({ id }) => idInCluster(newPrefix(), 1, id))
  expect(ids.filter((id) => !isOwn(id) || !isOwn(`${id}-other`))).toEqual([])
  expect(["plimsoll", "plimsoll-system", "plimsoll-abc1231-staging"].filter(isOwn)).toEqual([])
})
