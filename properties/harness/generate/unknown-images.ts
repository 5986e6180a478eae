/** Makes a generated pod spec resemble other people's manifests, for runs whose topology has `programs`. */
import * as fc from "fast-check"
import type { GivenContainer, GivenPodSpec } from "#model/objects/pod.ts"
import type { ProgramRules } from "#model/objects/programs/settings.ts"
import { isMissing } from "#model/objects/programs.ts"
import { defined } from "#harness/generate/numbers.ts"

export const programRules: ProgramRules = [
  { image: "postgres", startup: "20s", shutdown: "3s" }, { image: "*/legacy", shutdown: "ignore" },
  { image: "redis", memory: "1200Mi" }
]
export const sourceName = fc.constantFrom("source-0", "source-1")
export const sourceKeys = ["user", "password"] as const

const image = fc.constantFrom("redis:7", "postgres:17", "registry.example/team/legacy:2", "nginx", "constructor")
const reference = fc.record({
  name: sourceName, key: fc.constantFrom(...sourceKeys), optional: fc.constantFrom(false, false, true),
  isSecret: fc.boolean(), use: fc.constantFrom("none", "none", "env", "envFrom", "volume", "projected")
})
type Reference = typeof reference extends fc.Arbitrary<infer Value> ? Value : never

const fieldsOf = ({ isSecret, key, name, optional, use }: Reference): Partial<GivenContainer> =>
  use === "env" ? { env: [{ name: "VALUE",
    valueFrom: { [isSecret ? "secretKeyRef" : "configMapKeyRef"]: { name, key, optional } } }] }
  : use === "envFrom" ? { envFrom: [{ [isSecret ? "secretRef" : "configMapRef"]: { name, optional } }] }
  : use === "none" ? {} : { volumeMounts: [{ name: "source", mountPath: "/source" }] }

const volumesOf = ({ isSecret, key, name, optional, use }: Reference): GivenPodSpec["volumes"] =>
  use === "volume"
    ? [{ name: "source", ...isSecret ? { secret: { secretName: name, optional } } : { configMap: { name, optional } } }]
  : use === "projected" ? [{ name: "source", projected: {
    sources: [{ [isSecret ? "secret" : "configMap"]: { name, optional, items: [{ key, path: "value" }] } }] } }]
  : undefined

const className = fc.constantFrom(undefined, undefined, "source-0", "system-cluster-critical", "system-node-critical")

/** Gives the first container an unknown image and a reference, and replaces the priority with a class. */
export const withUnknownImages = (spec: GivenPodSpec): fc.Arbitrary<GivenPodSpec> =>
  fc.tuple(image, reference, className).map(([name, one, priorityClassName]) => {
    const { containers: [main, ...others], priority: _priority, ...rest } = spec
    const first = { ...main!, ...isMissing(main!.image ?? "") ? {} : { image: name }, ...fieldsOf(one) }
    return { ...rest, containers: [first, ...others], ...defined({ priorityClassName, volumes: volumesOf(one) }) }
  })
