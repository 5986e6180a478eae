/** Reads what `e2e` installs, and the controller's command line. */
import type { ScriptObject } from "#model/events/steps.ts"
import type { E2eFlags } from "#harness/modes/controller/e2e/flags.ts"
import { divide } from "#harness/modes/controller/trials/samples.ts"
import {
  findController,
  type Shipped,
  withValidImages
} from "#harness/modes/controller/trials/shipped/controller-workload.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import { unlessMalformed } from "#harness/manifests/application/objects.ts"
import type { Prepared } from "#harness/manifests/application/prepare.ts"
import { readApplication } from "#harness/manifests/read-application.ts"
import { readSettings } from "#harness/manifests/settings.ts"
import { defaultCluster } from "#harness/modes/serve/session-input.ts"

export interface E2eInput extends Prepared {
  readonly shipped: Shipped | undefined
  /** The objects that are created before the controller starts. */
  readonly installed: ReadonlyArray<ScriptObject>
  /** The objects that its webhooks may have to admit, so that they are created when it is ready. */
  readonly later: ReadonlyArray<ScriptObject>
}

/** Splits at spaces outside quotes. Nothing is expanded. */
export const wordsOf = (line: string): ReadonlyArray<string> =>
  (line.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? []).map((word) => word.replace(/"([^"]*)"|'([^']*)'/g, "$1$2"))

const checkFlags = ({ command, controller = "", filename, go, kustomize }: E2eFlags): void => {
  const example = "as in plimsoll e2e -k config/default --go ./cmd -- go test ./test/e2e"
  if (!command[0]) throw new BadInput({ message: `give the command of the tests after --, ${example}` })
  if (go === undefined && wordsOf(controller).length === 0) {
    throw new BadInput({ message: `name the controller with --go PACKAGE or --controller COMMAND, ${example}` })
  }
  if (filename.length + kustomize.length === 0) {
    throw new BadInput({ message: `name the controller's manifests with -k or -f, ${example}` })
  }
}

/** Rejects with BadInput. */
export const readE2eInput = async (flags: E2eFlags): Promise<E2eInput> => {
  checkFlags(flags)
  const { administrator: isAdministrator, config, deployment: name } = flags
  const read = await readApplication({ ...flags, allProperties: true, only: [], skip: [], described: defaultCluster })
  const find = (): Shipped | undefined => findController(read.application.objects, { name, isAdministrator })
  const found = name === "none" ? undefined : unlessMalformed(find, undefined)
  const shipped = found && { ...found, workload: withValidImages(found.workload) }
  const objects = read.application.objects.map((object) => (object === found?.workload ? shipped!.workload : object))
  const prepared = { ...read, application: { ...read.application, objects } }
  const { application, samples } = divide(prepared, shipped)
  const skipped = read.kindsWithoutDefinition.map(
    (kind) => `skipped, because the manifests lack their CustomResourceDefinition: ${kind}`
  )
  return {
    ...prepared,
    shipped,
    installed: shipped === undefined ? objects : application.objects,
    later: shipped === undefined ? [] : samples,
    notes: [...read.notes, ...skipped],
    waivers: [...read.waivers, ...(config === undefined ? [] : readSettings(config).waivers)]
  }
}
