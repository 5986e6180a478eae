/**
 * The place where text leaves Plimsoll. Every file and every line of the terminal passes here, so a value of a Secret
 * cannot leave by a way that an earlier step has overlooked. A text for people is masked. A file that must repeat a run
 * cannot be changed any more, so it is not written.
 */
import { BadInput } from "#harness/files/bad-input.ts"
import { libraryCall } from "#harness/processes/library-call.ts"
import { KnownSecrets, knownSecrets } from "#harness/secrets/known-secrets.ts"

/** What a command knows of its input. The Secrets that Plimsoll or a client makes are not among these. */
interface Outlet {
  /** The value of --secret-values. */
  readonly keepsValues: boolean
  readonly given: KnownSecrets
  /** Passwords that are too common for a search in text, and that the run's input still has. */
  readonly remaining: Set<string>
}

const newOutlet = (keepsValues: boolean): Outlet => ({ keepsValues, given: new KnownSecrets(), remaining: new Set() })
/** By call of the library. The key of a command is the map itself. */
const outlets = new WeakMap<object, Outlet>()
const owner = (): object => libraryCall.getStore() ?? outlets
const outlet = (): Outlet => outlets.getOrInsertComputed(owner(), () => newOutlet(false))

/** Begins a command. Takes the value of --secret-values. */
export const openOutlet = (keepsValues: boolean): void => void outlets.set(owner(), newOutlet(keepsValues))

/** Call it for each object of the user's input, before anything can quote the object or a copy of its values. */
export const noteGiven = (object: unknown): void => {
  for (const known of [knownSecrets, outlet().given]) {
    if (Object(object).kind === "Secret") known.add({ resource: "secrets", object }, false)
    known.addNamesOf(object)
  }
}

export const noteRemaining = (password: string): void => void outlet().remaining.add(password)

/** What a worker process needs, because it writes files too. */
export interface OutletState {
  readonly keepsValues: boolean
  readonly values: ReadonlyArray<string>
  readonly remaining: ReadonlyArray<string>
}

export const outletState = (): OutletState => {
  const { given, keepsValues, remaining } = outlet()
  return { keepsValues, values: given.certainValues(), remaining: [...remaining] }
}

export const restoreOutlet = ({ keepsValues, remaining, values }: OutletState): void => {
  openOutlet(keepsValues)
  remaining.forEach(noteRemaining)
  for (const known of [knownSecrets, outlet().given]) values.forEach((value) => known.addCertain(value))
}

/** For the terminal, reports and pages. */
export const shownText = (text: string): string => knownSecrets.maskCertain(text)

/** For traces, scenarios and scripts. Throws BadInput. */
export const refuseSecretValues = (file: string, text: string): void => {
  const { given, keepsValues, remaining } = outlet()
  if (keepsValues) return
  if (given.maskCertain(text) === text && !remaining.values().some((password) => text.includes(password))) return
  throw new BadInput({
    message:
      `${file} was not written: the input has the value of a Secret where a stand-in would change the run, ` +
      "such as in a name, a label or an image; --secret-values writes it"
  })
}
