/** Builds small applications, and runs them on two nodes with a short deadline. */
import type { Script, Step } from "#model/events/steps.ts"
import { type Application, prepare } from "#harness/manifests/application/prepare.ts"
import { runInputFor } from "#harness/manifests/application/run-input.ts"
import { type Outcome, runTrial, type TrialOptions } from "#harness/manifests/application/trial.ts"
import { parseManifests } from "#harness/manifests/render.ts"

type Objects = ReadonlyArray<object>

export const object = (
  apiVersion: string,
  kind: string,
  name: string,
  spec: object,
  namespace = "default"
): object => ({ apiVersion, kind, metadata: { name, namespace }, spec })

interface WorkloadOptions {
  readonly kind?: string
  readonly labels?: object
  /** Program settings. */
  readonly settings?: object
  readonly container?: object
  readonly pod?: object
  readonly spec?: object
}

/** Its pods have the label app=NAME, and a probed port 8080. */
export const workload = (name: string, options: WorkloadOptions = {}): object => {
  const { container, kind = "Deployment", labels = { app: name }, pod, settings = {}, spec } = options
  const annotations = Object.fromEntries(Object.entries(settings).map(([key, value]) => [`plimsoll/${key}`, value]))
  const ports = [{ name: "http", containerPort: 8080 }]
  const containers = [{ name, image: name, ports, readinessProbe: { httpGet: { port: 8080 } }, ...container }]
  const template = { metadata: { labels, annotations }, spec: { containers, ...pod } }
  return object("apps/v1", kind, name, { selector: { matchLabels: labels }, template, ...spec })
}

export const service = (name: string, spec: object = {}): object =>
  object("v1", "Service", name, {
    selector: { app: name },
    ports: [{ name: "web", port: 80, targetPort: 8080 }],
    ...spec
  })

export const policy = (name: string, spec: object = {}): object =>
  object("networking.k8s.io/v1", "NetworkPolicy", name, { podSelector: { matchLabels: { app: name } }, ...spec })

export const applicationOf = (items: Objects): Application => {
  const manifests = parseManifests(JSON.stringify({ apiVersion: "v1", kind: "List", items }), "app.json")
  return prepare(manifests, { cluster: { nodes: 2, zones: 1 } }).application
}

const deadline_ms = 120_000

export const play = (
  objects: Objects,
  steps: ReadonlyArray<Step> = [],
  script: Partial<Script> = {},
  options?: TrialOptions
): Outcome => {
  const input = runInputFor(applicationOf(objects), steps, 1)
  const healed_ms = script.checksCluster === true ? input.healed_ms : deadline_ms
  const outcome = runTrial({ ...input, healed_ms, script: { ...input.script!, deadline_ms, ...script } }, options)
  if (outcome.rejections.length > 0) throw new Error(outcome.rejections[0]!.message)
  return outcome
}

/** The messages of a property's problems at the end of the run, by subject. */
export const found = ({ problems }: Outcome, property: string): Readonly<Record<string, string>> =>
  Object.fromEntries(
    problems
      .filter(({ id }) => id === property)
      .map(({ message, subject }) => [subject.replace("default/", ""), message])
  )
