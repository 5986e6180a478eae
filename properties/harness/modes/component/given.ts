/** The file of `check --without -f`: a scenario, a trace or a saved input. */
import { parseAllDocuments } from "yaml"
import type { Replaced } from "#model/events/replaceable.ts"
import { runInputFor } from "#harness/manifests/application/run-input.ts"
import { withStandIns } from "#harness/manifests/application/secrets.ts"
import type { RunInput } from "#harness/generate/run-input.ts"
import type { ComponentFlags } from "#harness/modes/component/flags.ts"
import { readStored, runInputOf } from "#harness/saved/stored.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { type FileKind, fileKindOf } from "#harness/files/file-kind.ts"
import { readText } from "#harness/files/text.ts"
import { readScenario, type Scenario } from "#harness/scenario.ts"
import { whyUnplayable } from "#harness/external/server/without-input.ts"
import { decidesPods } from "#model/objects/fields/gaps.ts"
import { type FieldUse, isStricter, undecidableBy } from "#harness/manifests/fields/uses.ts"
import { fieldReason, waivesField } from "#harness/manifests/fields/verdict.ts"
import { appliedSources, waiversOf } from "#harness/modes/scenario/play.ts"
import type { Reason } from "#harness/report/report.ts"
import { notModelledId } from "#harness/checks/unmodelled-fields.ts"

export interface GivenRun {
  readonly file: string
  readonly input: RunInput
  readonly scenario?: Scenario
  /** The scenario's fields that the specification lacks, and that no waiver accepts. */
  readonly unmodelled?: ReadonlyArray<Reason>
  /** False for a scenario, and for an input that has been shrunk against an external process. */
  readonly mayShrink: boolean
}

const storedKinds: ReadonlyArray<FileKind> = ["trace", "saved input", "request log"]

const storedRun = (file: string, replaced: Replaced): GivenRun => {
  const stored = readStored(file)
  const input = runInputOf(("header" in stored ? stored.header : stored).input, file)
  const why = whyUnplayable(input, replaced)
  if (why !== undefined) throw new BadInput({ message: `${file} cannot be played against another process: ${why}` })
  return { file, input, mayShrink: input.topology.externalClock === undefined && input.script === undefined }
}

const isUnspecified = ({ gap }: FieldUse): boolean => decidesPods(gap) && gap.unspecifiedFor !== undefined

const scenarioRun = (file: string, { properties }: ComponentFlags): GivenRun => {
  const written = readScenario(file, { properties, allProperties: true })
  if (written.controllerFaults !== undefined) {
    throw new BadInput({ message: `${file} has controllerFaults, which --without does not inject; use inject steps` })
  }
  const scenario = withStandIns(written, { keepsValues: false, files: written.modules })
  const { application, checks, seed, steps } = scenario
  const uses = (application.fieldUses ?? []).filter((use) => isStricter(use) || isUnspecified(use))
  // The report names these fields with their lines, so the run need not.
  const named = uses.map(({ subject }) => ({ property: notModelledId, object: subject }))
  const accepted = [...(checks.accepted ?? []), ...named, ...undecidableBy(uses)]
  const input = runInputFor(application, steps, seed, uses.length === 0 ? checks : { ...checks, accepted })
  const unmodelled = uses
    .filter((use) => !waiversOf(scenario).some((waiver) => waivesField(waiver, use)))
    .map((use) => fieldReason(use, appliedSources(scenario)))
  return { file, input, scenario, unmodelled, mayShrink: false }
}

/** A scenario may contain manifests, in YAML or in JSON. */
const isScenario = (text: string): boolean =>
  parseAllDocuments(text).some((document) => document.has("steps") || document.has("manifests"))

/** Undefined without -f. Throws BadInput. */
export const readGivenRun = (flags: ComponentFlags, replaced: Replaced): GivenRun | undefined => {
  const [file, ...others] = flags.filename
  if (file === undefined) return undefined
  if (others.length > 0 || file === "-")
    throw new BadInput({ message: "with --without, -f takes the path of one file" })
  if (flags.about !== undefined) throw new BadInput({ message: "--about cannot be combined with -f" })
  if (flags.corpus !== undefined) throw new BadInput({ message: "--corpus cannot be combined with -f" })
  const kind = fileKindOf(readText(file))
  if (storedKinds.includes(kind)) return storedRun(file, replaced)
  if (replaced === "etcd") throw new BadInput({ message: "with --without etcd, -f takes a trace or a saved input" })
  if (kind !== "manifest" || isScenario(readText(file))) return scenarioRun(file, flags)
  throw new BadInput({ message: `${file} has manifests; with --without, -f takes a scenario that names them` })
}
