/** The edits that wait for trials with faults. Those after which the controller creates or deletes something lead. */
import type { StepRecord } from "#harness/modes/controller/trials/reference.ts"
import { namedRequest } from "#harness/modes/controller/trials/request-name.ts"
import type { Workload } from "#harness/modes/controller/trials/workload.ts"

export interface Edit {
  /** Installs the controller, creates the sample, edits it, reverts that, and deletes the sample. */
  readonly workload: Workload
  /** True if the edit violated nothing without faults. */
  readonly isClean: boolean
}

/** The steps of that workload which get faults. */
export const editSteps: ReadonlyArray<number> = [3, 4, 5]

/** What a sequence has shown of one version of a sample. */
export interface EditRecords {
  /** The steps that created the sample as it was given, and the version. */
  readonly base: StepRecord
  readonly created: StepRecord
  /** The steps that edited the version, as far as the trial got. */
  readonly edited: ReadonlyArray<StepRecord>
}

const isDeletion = (request: string): boolean => /^delete/i.test(namedRequest(request).verb)

/** Objects that differ only in a number are alike. */
const creationsAndDeletions = ({ calls, created, writes }: StepRecord): ReadonlyArray<string> =>
  [
    ...created.map(({ key }) => `create ${key}`),
    ...[...writes, ...(calls?.counts.keys() ?? [])].filter(isDeletion)
  ].map((request) => request.replace(/\d+/g, ""))

/** The requests with which the controller creates or deletes something because of the edit. */
export const structuralRequests = ({ base, created, edited }: EditRecords): ReadonlyArray<string> => {
  const usual = new Set(creationsAndDeletions(base))
  const ofVersion = creationsAndDeletions(created).filter((request) => !usual.has(request))
  return [...new Set([...ofVersion, ...edited.flatMap(creationsAndDeletions)])]
}

export class EditQueue {
  /** The edits with a creation or deletion that no earlier edit had, and those that only repeat such requests. */
  readonly novel: Array<Edit> = []
  readonly repeating: Array<Edit> = []
  /** The other edits that have an effect. */
  readonly updating: Array<Edit> = []
  readonly #requests = new Set<string>()
  readonly #fields = new Set<string>()

  /** Returns false if the edit creates and deletes nothing. `fields` names what was edited. */
  addStructural(edit: Edit, fields: string, requests: ReadonlyArray<string>): boolean {
    if (requests.length === 0) return false
    if (requests.some((request) => !this.#requests.has(request))) this.novel.push(edit)
    else if (!this.#fields.has(fields)) this.repeating.push(edit)
    for (const request of requests) this.#requests.add(request)
    this.#fields.add(fields)
    return true
  }
}
