/** Gives the Secrets of a scenario stand-ins, also those that its `kubectl` steps will send. */
import { refusePoliciesOnValues, type SecretOptions, withStandIns } from "#harness/manifests/application/secrets.ts"
import type { Scenario } from "#harness/scenario.ts"
import { secretsOf } from "#harness/scenario/kubectl/secrets.ts"
import { knownSecrets } from "#harness/secrets/known-secrets.ts"
import { noteGiven } from "#harness/processes/outlet.ts"
import { SecretTranslation } from "#harness/secrets/translation.ts"

/** Throws BadInput. */
export const scenarioWithStandIns = (
  written: Scenario,
  kept: Pick<SecretOptions, "keepsContents" | "keepsValues">
): Scenario => {
  const options = { ...kept, files: written.modules }
  if (written.invocations.size === 0) return withStandIns(written, options)
  const invocations = [...written.invocations.values()]
  const ofKubectl = invocations.flatMap(secretsOf)
  knownSecrets.add([written.application.objects, ofKubectl.map((object) => ({ resource: "secrets", object }))])
  for (const secret of ofKubectl) noteGiven({ ...Object(secret), kind: "Secret" })
  if (kept.keepsValues) return withStandIns(written, options)

  const secrets = new SecretTranslation()
  const scenario = withStandIns(written, { ...options, standIns: secrets.standIns })
  for (const secret of ofKubectl) secrets.standIns.applyTo(secret)
  const objects = [...scenario.application.objects, ...invocations.flatMap((invocation) => invocation.objects)]
  if (secrets.hasValues) refusePoliciesOnValues(objects, scenario.steps)
  return { ...scenario, secrets }
}
