/** Reads the options of `Cluster.layer`, which are the settings of a scenario, and opens the session. */
import { fileURLToPath } from "node:url"
import { builtInResources } from "#model/kinds/catalogue.ts"
import { type LayerOptions, leftOut } from "#harness/library/effect/public-types.ts"
import { Session } from "#harness/library/effect/session.ts"
import * as option from "#harness/library/options.ts"
import { plainData } from "#harness/library/scenario-test.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { withStandIns } from "#harness/manifests/application/secrets.ts"
import { loadScenario } from "#harness/modes/scenario/load.ts"
import { checksOf } from "#harness/modes/scenario/play.ts"
import { Settings } from "#harness/scenario/schema.ts"
import { openOutlet } from "#harness/processes/outlet.ts"

const caller = "Cluster.layer()"
const settings = Object.keys(Settings.fields).filter((key) => !leftOut.some((other) => other === key))
const optionTypes: Readonly<Record<string, option.OptionType>> = {
  ...Object.fromEntries(settings.map((key) => [key, option.anything])),
  later: option.anything,
  properties: option.either(option.propertyList, option.path),
  out: option.path,
  trace: option.path,
  secretValues: option.boolean
}

/** Runs a validation of `options.ts`. Throws BadInput, which is an expected failure of an Effect. */
export const asBadInput = (validate: () => void): void => {
  try {
    validate()
  } catch (error) {
    throw new BadInput({ message: (error as Error).message })
  }
}

const pathOf = (given: string | URL): string => (given instanceof URL ? fileURLToPath(given) : given)

/** Rejects with BadInput. */
export const openSession = async (options: LayerOptions): Promise<Session> => {
  asBadInput(() => option.validateOptions(caller, options, optionTypes))
  const { later, out = "plimsoll-out", properties, secretValues = false, trace, ...given } = options
  openOutlet(secretValues)
  const own = Array.isArray(properties) ? properties : undefined
  const namespace = { apiVersion: "v1", kind: "Namespace", metadata: { name: given.namespace ?? "default" } }
  const value = plainData({
    ...given,
    manifests: given.manifests ?? namespace,
    properties: own === undefined ? properties : undefined,
    // These steps are not played. The requirement "recovers" is refused without a `settle` step.
    steps: [...(later === undefined ? [] : [{ apply: { manifests: later } }]), "settle"]
  })
  const loaded = await loadScenario({ file: "cluster", value, lineAt: () => 1 }, ".", { properties: own })
  const { application, modules, origins } = loaded
  const scenario = {
    ...loaded,
    application: { ...application, topology: { ...application.topology, resources: builtInResources } },
    steps: [],
    aimed: [],
    origins: origins.slice(0, 1)
  }
  const checks = await checksOf(scenario, { deadlines_ms: [] })
  // The caller may read any Secret.
  const withValues = withStandIns(scenario, {
    keepsValues: false,
    needsValues: true,
    needsCopies: true,
    files: modules
  })
  return new Session(withValues, checks, { out: pathOf(out), trace: trace && pathOf(trace), secretValues })
}
