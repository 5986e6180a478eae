/** Deploys a rendering to a simulated cluster. */
import { needsOf } from "#harness/manifests/application/needs.ts"
import { prepare } from "#harness/manifests/application/prepare.ts"
import { referenceWarnings } from "#harness/manifests/application/references.ts"
import { runInputFor, withSimpleControlPlane } from "#harness/manifests/application/run-input.ts"
import { type Outcome, slicedTrial } from "#harness/manifests/application/trial.ts"
import { sourceOf } from "#harness/manifests/sources.ts"
import type { Problem } from "#harness/modes/manifests/values/problems.ts"
import { runYielding } from "#harness/processes/slices.ts"
import type { ClusterDescription } from "#harness/manifests/cluster-description/schema.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { isDeployed } from "#harness/objects/tools.ts"
import type { Manifest } from "#harness/manifests/render/manifest.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import { StandIns } from "#harness/secrets/stand-ins.ts"
import { isSecretObject } from "#harness/secrets/values.ts"
import { isDefinition } from "#model/kinds/catalogue.ts"
import { templateOf } from "#harness/manifests/application/objects.ts"

type Manifests = ReadonlyArray<Manifest>

export interface Simulated {
  readonly problems: ReadonlyArray<Problem>
  readonly outcome?: Outcome
}

/** An autoscaler needs requests, which most charts leave to the user. */
const leftToUser = ["app.autoscaler-acts"]

/** Beside workloads, the kinds that can make a deployment fail. */
const acting = /^(?:Service|Ingress|HTTPRoute|NetworkPolicy|PersistentVolumeClaim|Rollout)$|Quota$|Webhook|Autoscaler$/

/** The kinds of object of each template, and the references that match nothing. Only a new one is worth a run. */
export const featuresOf = (manifests: Manifests): ReadonlyArray<string> => {
  const deployed = manifests.filter(
    ({ object }) => isDeployed(object) && (templateOf(object) || acting.test(object.kind))
  )
  const files = new Map(deployed.map(({ file, object }) => [subjectOf(object), file]))
  const warnings = referenceWarnings(
    deployed.map(({ object }) => object),
    () => false
  )
  return [
    ...deployed.map(({ file, object }) => `${file} ${object.kind}`),
    ...warnings.map(({ id, subject }) => `${files.get(subject)} ${id}`)
  ]
}

/** The platform is assumed to supply each object that the rendering lacks. The validation reports those. */
export const simulate = async (
  manifests: Manifests,
  described: ClusterDescription,
  seed: number,
  signal: AbortSignal
): Promise<Simulated> => {
  const needed = manifests
    .flatMap(({ object }) => needsOf(object))
    .map(({ kind, metadata }) => `${kind}/${metadata.name}`)
  const standIns = new StandIns()
  // A large definition is costly to apply, and no controller acts on its objects.
  const masked = manifests
    .filter(({ object }) => !isDefinition(object))
    .map((manifest) =>
      isSecretObject(manifest.object) ? { ...manifest, object: standIns.applyTo(manifest.object) } : manifest
    )
  try {
    const prepared = prepare(masked, {
      cluster: { ...described, provides: [...(described.provides ?? []), ...needed] }
    })
    const input = withSimpleControlPlane(runInputFor(prepared.application, [], seed), {})
    const outcome = await runYielding(slicedTrial(input, { signal }))
    if (outcome.isStopped || outcome.rejections.length > 0) return { problems: [] }
    const problems = outcome.violations
      .filter(({ broken }) => !leftToUser.includes(broken.id))
      .map(({ broken, field, subject }): Problem => {
        const source = sourceOf(prepared, subject, field)
        return {
          key: `${source?.file} ${broken.id}`,
          id: broken.id,
          message: broken.message,
          subject,
          field,
          source,
          blame: "enabled",
          simulated: broken.says
        }
      })
    return { problems, outcome }
  } catch (error) {
    // Generated values may exceed a limit of the simulator.
    if (error instanceof BadInput) return { problems: [] }
    throw error
  }
}
