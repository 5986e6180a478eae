/** Keeps the values of the user's Secrets out of the scenario of a controller's finding. */
import type { ControllerInput } from "#harness/modes/controller/input.ts"
import { knownSecrets } from "#harness/secrets/known-secrets.ts"
import { StandIns } from "#harness/secrets/stand-ins.ts"
import { mapSecrets } from "#harness/secrets/values.ts"
import type { ControllerCounterexample } from "#harness/scenario/write.ts"

const nameOf = (secret: unknown): unknown => Object(secret).metadata?.name

/** A Secret that Plimsoll has made up keeps its values, because the controller may need them to repeat the finding. */
export const withScenarioStandIns = (
  found: ControllerCounterexample,
  { manifests, steps }: Pick<ControllerInput, "manifests" | "steps">
): ControllerCounterexample => {
  const given = [manifests.map(({ object }) => object), steps]
  knownSecrets.add(given)
  const names = new Set<unknown>()
  mapSecrets(given, (secret) => {
    names.add(nameOf(secret))
    return secret
  })
  const standIns = new StandIns()
  const replaced = <T>(data: T): T =>
    mapSecrets(data, (secret) => (names.has(nameOf(secret)) ? standIns.applyTo(secret) : secret))
  const { set = [] } = found.chart
  return {
    ...found,
    added: replaced(found.added),
    manifests: found.manifests.map((manifest) => ({ ...manifest, object: replaced(manifest.object) })),
    steps: replaced(found.steps),
    chart: { ...found.chart, set: set.map((pair) => knownSecrets.mask(pair, true, (copy) => standIns.forCopy(copy))) }
  }
}
