/** Gives the Secrets of an application stand-ins before it runs, so that no file of the run holds their values. */
import type { Script, ScriptObject, Step } from "#model/events/steps.ts"
import { isDefinition } from "#model/kinds/catalogue.ts"
import type { Prepared } from "#harness/manifests/application/prepare.ts"
import type { PropertySource } from "#harness/options/property-source.ts"
import { noteContents } from "#harness/report/page-contents.ts"
import { readText } from "#harness/files/text.ts"
import type { Manifest } from "#harness/manifests/render/manifest.ts"
import { KnownSecrets, knownSecrets } from "#harness/secrets/known-secrets.ts"
import { StandIns } from "#harness/secrets/stand-ins.ts"
import { isSecretObject, mapChildren, mapSecrets, valuesWrittenId } from "#harness/secrets/values.ts"
import { subjectOf } from "#harness/run/script/apply.ts"
import { ExportedContents, mayReadContents } from "#harness/manifests/application/exported-contents.ts"
import { withoutQuotedValues } from "#harness/secrets/quoted-values.ts"
import { readsData } from "#properties/framework/expectations/hidden-values.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { Copies } from "#harness/secrets/copies.ts"
import { noteRemaining } from "#harness/processes/outlet.ts"
import { valuesAt } from "#harness/manifests/application/objects.ts"

interface Given extends Pick<Prepared, "application" | "warnings">, Partial<Pick<Prepared, "sources">> {
  readonly steps?: ReadonlyArray<Step>
  readonly checks?: Pick<Script, "expectations">
  /** A counterexample's scenario repeats those that came from standard input. */
  readonly manifests?: ReadonlyArray<Manifest>
}

export interface SecretOptions {
  readonly keepsValues: boolean
  /** The ConfigMaps and `env` of exported objects keep their values. */
  readonly keepsContents?: boolean
  /** A real client takes part in the run, so the caller replaces the values afterwards, in the run's input. */
  readonly needsValues?: boolean
  /** The same for the copies of the values in other objects, which the user's own code may compare. */
  readonly needsCopies?: boolean
  /** The user's files of expectations and modules of properties. */
  readonly files: ReadonlyArray<PropertySource | undefined>
  /** Two versions of an application share this, so that equal values get equal stand-ins. */
  readonly standIns?: StandIns
}

const contentsByStandIns = new WeakMap<StandIns, ExportedContents>()

/** The function that hides an exported object's contents. It changes nothing if the user's checks may read them. */
const contentsHider = (
  { application, checks, sources, steps = [] }: Given,
  { files, keepsContents, keepsValues, standIns }: Required<Omit<SecretOptions, "needsCopies">>
): (<Item extends ScriptObject>(object: Item) => Item) => {
  const isExported = (object: ScriptObject): boolean => sources?.get(subjectOf(object))?.isExported === true
  if (keepsValues || keepsContents || !application.objects.some(isExported)) return (object) => object
  const texts = [
    JSON.stringify([
      checks?.expectations,
      steps.filter(({ type }) => ["expect", "wait", "apply", "patch"].includes(type))
    ]),
    ...files.flatMap((file) => (typeof file === "string" ? readText(file) : []))
  ]
  if (texts.some((text) => mayReadContents.test(text))) return (object) => object
  if (!contentsByStandIns.has(standIns)) contentsByStandIns.set(standIns, new ExportedContents())
  const replace = contentsByStandIns.get(standIns)!.replacerFor(application.objects)
  return (object) => (isExported(object) ? replace(object) : object)
}

const appliedBy = (steps: ReadonlyArray<Step> = []): ReadonlyArray<ScriptObject> =>
  steps.flatMap((step) => (step.type === "apply" ? (step.objects ?? []) : []))

/** The API server would give such a policy the stand-ins. Throws BadInput. */
export const refusePoliciesOnValues = (objects: ReadonlyArray<ScriptObject>, steps: ReadonlyArray<Step> = []): void => {
  const policy = [...objects, ...appliedBy(steps)].find((object) => {
    const resources = valuesAt(object, "spec.matchConstraints.resourceRules.resources").map(({ value }) => value)
    const isForSecrets = resources.flat().some((resource) => resource === "secrets" || resource === "*")
    return object.kind.endsWith("AdmissionPolicy") && isForSecrets && readsData(JSON.stringify(object.spec))
  })
  if (policy === undefined) return
  throw new BadInput({
    message: `${subjectOf(policy)} reads the values of Secrets; --secret-values keeps them, also in traces`
  })
}

/** With `keepsValues`, it adds a warning for each Secret. Throws BadInput. */
export const withStandIns = <T extends Given>(given: T, { needsCopies = false, ...options }: SecretOptions): T => {
  const { files, keepsContents = false, keepsValues, needsValues = false, standIns = new StandIns() } = options
  const { application, checks, manifests, steps } = given
  noteContents([application.objects, steps])
  const withoutContents = contentsHider(given, { files, keepsContents, keepsValues, needsValues, standIns })
  const stays = keepsValues || needsValues
  const copied = new KnownSecrets()
  if (!keepsValues && !needsCopies) copied.add([application.objects, application.helm, steps])
  for (const object of application.objects) copied.addNamesOf(object)
  const copies = new Copies(copied, standIns)
  const definitions = [...application.objects, ...appliedBy(steps)].filter(isDefinition)
  const notingRemaining = <Data>(data: Data): Data => {
    if (typeof data === "string") copied.commonPasswordsIn(data).forEach(noteRemaining)
    else if (!copied.isEmpty && !isSecretObject(data)) mapChildren(data, notingRemaining)
    return data
  }
  const replacedValues = new KnownSecrets()
  const subjects = new Set<string>()
  const replaced = (secret: unknown): unknown => {
    const known = stays ? knownSecrets : replacedValues
    known.add({ resource: "secrets", object: secret })
    if (!stays) return standIns.applyTo(secret)
    const { name, namespace } = Object(Object(secret).metadata)
    if (keepsValues && namespace !== undefined) subjects.add(`Secret ${namespace}/${name}`)
    return secret
  }
  const inObject = <Item extends ScriptObject>(object: Item): Item => {
    knownSecrets.addNamesOf(object)
    if (isSecretObject(object)) return object
    return notingRemaining(copies.replacedInObject(withoutContents(object), definitions))
  }
  const inStep = (step: Step): Step => {
    if (step.type === "patch" && step.target.resource !== "secrets") return copies.replacedIn(step)
    if (step.type !== "apply") return step
    const { helm, objects } = step
    return {
      ...step,
      ...(objects && { objects: objects.map(inObject) }),
      ...(helm && { helm: copies.replacedIn(helm) })
    }
  }
  const inManifest = (manifest: Manifest): Manifest => ({
    ...manifest,
    object: mapSecrets(inObject(manifest.object), replaced)
  })

  const changed = {
    application: {
      ...application,
      objects: mapSecrets(application.objects.map(inObject), replaced),
      ...(application.helm && { helm: mapSecrets(copies.replacedIn(application.helm), replaced) })
    },
    ...(steps && { steps: withoutQuotedValues(mapSecrets(steps.map(inStep), replaced), replacedValues) }),
    ...(checks && { checks: withoutQuotedValues(checks, replacedValues) }),
    ...(manifests && { manifests: manifests.map(inManifest) })
  }
  if (!replacedValues.isEmpty) refusePoliciesOnValues(application.objects, steps)
  const warnings = [...subjects].map((subject) => ({
    id: valuesWrittenId,
    subject,
    message: `traces hold the values of ${subject}, because --secret-values was given`
  }))
  return { ...given, ...changed, warnings: [...given.warnings, ...warnings] }
}
