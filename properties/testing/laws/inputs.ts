/** Generators of small inputs. Every application has a workload named `web`, whose pods have the label `app: web`. */
import * as fc from "fast-check"
import { stringify } from "yaml"
import type { Files } from "#properties/testing/laws/scratch.ts"

export interface Application {
  readonly kind: "Deployment" | "StatefulSet"
  readonly replicas: number
  /** The pods of "missing" and "too-large" never run. */
  readonly pods: "plain" | "spread" | "missing" | "too-large"
  /** A "blocking" budget allows no eviction. */
  readonly budget: "none" | "loose" | "blocking"
  readonly hasService: boolean
  /** The value of a Secret that the pods read. */
  readonly password: string | undefined
}

export const applications: fc.Arbitrary<Application> = fc.record({
  kind: fc.constantFrom("Deployment", "Deployment", "StatefulSet"),
  replicas: fc.integer({ min: 1, max: 3 }),
  pods: fc.constantFrom("plain", "plain", "plain", "plain", "spread", "missing", "too-large"),
  budget: fc.constantFrom("none", "loose", "blocking"),
  hasService: fc.boolean(),
  password: fc.constantFrom(undefined, "made-up-password-7391")
})

const labels = { app: "web" }
const selector = { matchLabels: labels }
const metadata = { name: "web" }

const podSpecOf = ({ password, pods }: Application): object => ({
  containers: [
    {
      name: "main",
      image: pods === "missing" ? "missing/web:1" : "web:1",
      ...(pods === "too-large" && { resources: { requests: { cpu: "500" } } }),
      ...(password !== undefined && { envFrom: [{ secretRef: { name: "login" } }] })
    }
  ],
  ...(pods === "spread" && {
    affinity: {
      podAntiAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: [
          { topologyKey: "kubernetes.io/hostname", labelSelector: selector }
        ]
      }
    }
  })
})

export const objectsOf = (application: Application): ReadonlyArray<object> => {
  const { budget, hasService, kind, password, replicas } = application
  const template = { metadata: { labels }, spec: podSpecOf(application) }
  const objects: Array<object> = [{ apiVersion: "apps/v1", kind, metadata, spec: { replicas, selector, template } }]
  if (budget !== "none") {
    const spec = { selector, maxUnavailable: budget === "blocking" ? 0 : 1 }
    objects.push({ apiVersion: "policy/v1", kind: "PodDisruptionBudget", metadata, spec })
  }
  if (hasService) {
    objects.push({ apiVersion: "v1", kind: "Service", metadata, spec: { selector: labels, ports: [{ port: 80 }] } })
  }
  if (password !== undefined) {
    objects.push({ apiVersion: "v1", kind: "Secret", metadata: { name: "login" }, stringData: { password } })
  }
  return objects
}

export const yamlOf = (...documents: ReadonlyArray<object>): string =>
  documents.map((document) => stringify(document, { aliasDuplicateObjects: false })).join("---\n")

/** How an application is stored. `path` is the value for -f. A chart needs Helm, and a kustomization kubectl. */
export interface Layout {
  readonly form: "file" | "directory" | "chart" | "kustomization"
  readonly path: string
}

export const layouts: fc.Arbitrary<Layout> = fc.oneof(
  fc.constant<Layout>({ form: "file", path: "app.yaml" }),
  fc.record({ form: fc.constantFrom("directory", "chart", "kustomization"), path: fc.constantFrom(".", "app") })
)

/** A chart takes the password from its value `password`, if that is set. */
export const filesOf = (application: Application, { form, path }: Layout): Files => {
  const text = yamlOf(...objectsOf(application))
  if (form === "file") return { [path]: text }
  if (form === "directory") return { [`${path}/app.yaml`]: text }
  if (form === "kustomization") {
    return { [`${path}/app.yaml`]: text, [`${path}/kustomization.yaml`]: yamlOf({ resources: ["app.yaml"] }) }
  }
  return {
    [`${path}/Chart.yaml`]: yamlOf({ apiVersion: "v2", name: "web", version: "1.0.0" }),
    [`${path}/values.yaml`]: yamlOf({ password: application.password ?? "" }),
    [`${path}/templates/app.yaml`]: text.replace(/password: .*/, "password: {{ .Values.password | quote }}")
  }
}

/** A claim with a number in it, so that an edit can tighten or loosen it under the same id. */
export interface Claim {
  readonly about: "replicas" | "pods" | "ready"
  readonly limit: number
  readonly language: "yaml" | "typescript"
}

export const claims: fc.Arbitrary<Claim> = fc.record({
  about: fc.constantFrom("replicas", "pods", "ready"),
  limit: fc.constantFrom(1, 3, 50),
  language: fc.constantFrom("yaml", "typescript")
})

/** A larger limit makes each of them weaker. */
export const expectationOf = ({ about, limit }: Claim, kind: Application["kind"]): object => {
  const pods = { name: "few", select: { kind: "Pod", labels } }
  if (about === "pods") return { ...pods, always: `size(objects) < ${limit}`, from: "start" }
  if (about === "ready") return { ...pods, eventually: `size(objects.filter(p, !ready(p))) < ${limit}` }
  return { name: "few", select: { kind, name: "web" }, always: `object.spec.replicas < ${limit}`, from: "start" }
}

const moduleOf = ({ about, limit }: Claim, kind: Application["kind"]): string => {
  const count = {
    replicas: "object.spec.replicas",
    pods: "now.pods.all().length",
    ready: "object.spec.replicas - (object.status.readyReplicas ?? 0)"
  }[about]
  const constructor = about === "ready" ? "eventually" : "always"
  return `import { ${constructor} } from "plimsoll"

export const few = ${constructor}({
  id: "mine.few",
  says: "the count is small",
  each: "${kind.toLowerCase()}s",
  needs: ["pods"],
  check: (object, { now }) => ${count} < ${limit} || "has too many"
})
`
}

/** The file for --properties, and the id of the claim in it. */
export const propertiesOf = (
  claim: Claim,
  kind: Application["kind"]
): { readonly id: string; readonly path: string; readonly files: Files } => {
  const [id, path, text] =
    claim.language === "yaml"
      ? ["expect.few", "few.expectations.yaml", yamlOf({ expectations: [expectationOf(claim, kind)] })]
      : ["mine.few", "few.ts", moduleOf(claim, kind)]
  return { id, path, files: { [path]: text } }
}

/** Steps of a scenario, for a workload of this kind on at least two nodes. */
export const stepsFor = (kind: Application["kind"]): fc.Arbitrary<ReadonlyArray<object | string>> => {
  const target = `${kind.toLowerCase()}/web`
  const replicas = fc.integer({ min: 0, max: 4 })
  const step = fc.oneof(
    replicas.map((count) => ({ scale: { target, replicas: count } })),
    replicas.map((count) => ({ kubectl: `scale ${target} --replicas ${count}` })),
    replicas.map((count) => ({ expect: { target, that: `object.spec.replicas >= ${count}` } })),
    fc.constantFrom("web:2", "missing/web:2").map((image) => ({ setImage: { target, image } })),
    fc.constantFrom<object | string>({ restart: target }, { deletePod: target }, { advance: "30s" }, "settle"),
    fc.constantFrom<object>({ drain: { nodeOf: target, timeout: "1m" } }, { loseNode: { nodeOf: target, for: "20s" } }),
    fc.constantFrom<object>(
      { wait: { target, for: "rollout", timeout: "1m" } },
      { kubectl: `rollout status ${target} --timeout 1m` },
      { kubectl: "get pods" }
    )
  )
  return fc.array(step, { minLength: 1, maxLength: 3 })
}

/** A scenario for the manifests at this path. */
export const scenariosFor = ({ kind }: Application, path: string): fc.Arbitrary<object> =>
  fc.record(
    {
      cluster: fc.constant({ nodes: 3 }),
      manifests: fc.constant(path),
      steps: stepsFor(kind),
      requirements: fc.constantFrom([], [], ["available"]),
      only: fc.constantFrom(["app.*"], ["app.step-succeeds"]),
      seed: fc.integer({ min: 1, max: 1_000 })
    },
    { requiredKeys: ["cluster", "manifests", "steps"] }
  )
