/** What a script needs to know about the `kubectl` steps of a run. */
import type { Request } from "#impl/ports/api.ts"
import type { KubectlRecording } from "#model/events/kubectl.ts"
import type { Script, ScriptObject, Step } from "#model/events/steps.ts"
import type { Scenario } from "#harness/scenario.ts"
import { objectsOf } from "#harness/scenario/kubectl/files.ts"
import type { Invocation } from "#harness/scenario/kubectl/invocation.ts"
import { nameIn, requestsIn } from "#harness/run/script/kubectl.ts"
import { secretsOf } from "#harness/scenario/kubectl/secrets.ts"
import { referencesIn } from "#harness/scenario/kubectl/variables.ts"
import { SecretTranslation } from "#harness/secrets/translation.ts"
import { mapSecrets } from "#harness/secrets/values.ts"

export type WrittenSteps = Pick<Scenario, "invocations" | "namespace" | "secrets">

export interface PlayedStep {
  readonly invocation: Invocation
  readonly recording: KubectlRecording
  /** With stand-ins, even if the run has kept the values of Secrets. */
  readonly requests: ReadonlyArray<Request>
}

/** The script of a run that has kept the values needs stand-ins of its own. */
const newSecrets = (script: Script, { invocations }: WrittenSteps): SecretTranslation => {
  const secrets = new SecretTranslation()
  mapSecrets(script, (secret) => secrets.standIns.applyTo(secret))
  for (const secret of [...invocations.values()].flatMap(secretsOf)) secrets.standIns.applyTo(secret)
  return secrets
}

export class PlayedSteps {
  readonly secrets: SecretTranslation
  /** The default one. */
  readonly namespace: string
  readonly #steps = new Map<Step, PlayedStep>()
  /** All that the cluster was given, as JSON. */
  readonly #sent: string

  constructor(script: Script, written: WrittenSteps) {
    this.secrets = written.secrets ?? newSecrets(script, written)
    this.namespace = written.namespace
    for (const step of script.steps) {
      if (step.type !== "kubectl" || step.recording === undefined) continue
      const sent = requestsIn(step.recording.actions)
      const requests = sent.map((request) => this.secrets.toCluster(request, request.resource))
      this.#steps.set(step, { invocation: written.invocations.get(step.id!)!, recording: step.recording, requests })
    }
    const requests = [...this.#steps.values()].map((step) => step.requests)
    this.#sent = JSON.stringify([this.secrets.toCluster(script.objects, ""), requests])
  }

  /** Undefined unless it is a `kubectl` step that has run. */
  of(step: Step | undefined): PlayedStep | undefined {
    return step && this.#steps.get(step)
  }

  /** The steps whose output the step has among its words. */
  usedBy({ invocation }: PlayedStep): ReadonlyArray<PlayedStep> {
    return [...this.#steps.values()].filter((step) => invocation.uses.includes(step.invocation.step.id!))
  }

  /** Those in the files of the steps. */
  get objects(): ReadonlyArray<ScriptObject> {
    return [...this.#steps.values()].flatMap(({ invocation }) => invocation.files.flatMap(objectsOf))
  }

  /** The default one, and those in which a step may write. */
  get namespaces(): ReadonlyArray<string> {
    const writing = [...this.#steps.values()].filter(({ invocation }) => !invocation.onlyReads)
    const names = writing.flatMap(({ invocation, requests }) => [
      ...(referencesIn(invocation.namespace).length === 0 ? [invocation.namespace] : []),
      ...invocation.files.flatMap(objectsOf).map(({ metadata }) => metadata.namespace),
      ...requests.map((request) => (request.resource === "namespaces" ? nameIn(request) : request.namespace))
    ])
    return [this.namespace, ...names.filter((name) => typeof name === "string")]
  }

  /** Replaces the copies of Secrets' values. One stays if the cluster has it as a name or a label, and so needs it. */
  withoutValues(text: string, isProse = false): string {
    return this.secrets.inText(text, { isProse, keeps: (copy) => this.#sent.includes(copy) })
  }
}
