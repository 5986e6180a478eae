/** Turns a sequence of the search's states into a path in which each node and each object keeps one name. */
import type { Mover, Process, Sync } from "#model/composition/mover.ts"
import type { Stored } from "#model/composition/requests.ts"
import type { Change } from "#model/composition/scope.ts"
import { controllerOf } from "#model/controller.ts"
import { equal } from "#model/objects/equality.ts"
import type { Pod } from "#model/objects/pod.ts"
import { RuleModel, type State, type Step, type SyncAction } from "#harness/model-check/explore/composition/model.ts"
import type { Behind, Commit } from "#harness/model-check/explore/composition/tables.ts"
import { ObjectLabels } from "#harness/run/script/object-labels.ts"

export interface LabelledCommit extends Commit {
  /** As a `steer` step names the object: "web#2#1". */
  readonly label: string
}

export interface PathStep {
  /** A step has one of `mover`, `change`, `crashed` and `caughtUp`, which names a table. */
  readonly mover?: Mover | undefined
  readonly change?: Change | undefined
  readonly crashed?: Process | undefined
  readonly caughtUp?: string | undefined
  /** The mover's own description of the step. */
  readonly says?: string | undefined
  /** For a mover's step. */
  readonly subject?: Stored
  readonly sync?: Sync
  readonly isRefused?: boolean | undefined
  /** What the mover remembers after the step. */
  readonly memory?: object | undefined
  /** In a user's design: the state before the step, and its action. */
  readonly taken?: { readonly model: RuleModel; readonly state: State; readonly action: SyncAction }
  /** For a change: the number of its sequence, and whether no mover had a step before it. */
  readonly sequence?: number
  readonly wasQuiescent?: boolean
  readonly commits: ReadonlyArray<LabelledCommit>
  readonly behind: Behind
}

/** Pods that are equal are interchangeable, so any of their labels will do. */
class Labeller {
  readonly #labels = new ObjectLabels()
  readonly #stored: Array<{ readonly label: string; object: Stored }> = []

  constructor(objects: ReadonlyArray<Stored>) {
    for (const object of objects) this.#stored.push({ label: object.metadata.name, object })
  }

  labelled(commit: Commit): LabelledCommit {
    const { after, before } = commit
    if (before === undefined) {
      const reference = controllerOf(after as Pod)
      const isOwner = ({ kind, metadata }: Stored): boolean =>
        kind === reference?.kind && metadata.name === reference.name
      const owner = this.#stored.find(({ object }) => isOwner(object))
      const label = owner === undefined ? after!.metadata.name : this.#labels.add(owner.label, after as Pod)
      this.#stored.push({ label, object: after! })
      return { ...commit, label }
    }
    const entry = this.#stored.find(({ object }) => equal(object, before))!
    if (after === undefined) this.#stored.splice(this.#stored.indexOf(entry), 1)
    else entry.object = after
    return { ...commit, label: entry.label }
  }
}

const causeOf = ({ action, isRefused, outcome }: Step): Omit<PathStep, "commits"> => {
  switch (action.type) {
    case "sync": {
      const { behind, mover, subject, sync } = action
      return { mover, behind, subject, sync, isRefused, says: outcome?.says, memory: outcome?.memory }
    }
    case "change":
      return { change: action.change, sequence: action.sequence, behind: [] }
    case "crash":
      return { crashed: action.process, behind: [] }
    case "catch-up":
      return { caughtUp: action.table, behind: [] }
  }
}

const withOwnName = (commit: Commit): LabelledCommit => ({
  ...commit,
  label: (commit.before ?? commit.after)!.metadata.name
})

/** `states` are those of `model`, from the first on. `isWanted` chooses among the last steps that lead to one state. */
export const pathThrough = (
  model: RuleModel,
  states: ReadonlyArray<State>,
  isWanted: (step: Step) => boolean = () => true
): ReadonlyArray<PathStep> => {
  const { options, scope, tables } = model
  const exact = options.symmetry === undefined ? model : new RuleModel(scope, { ...options, symmetry: undefined })
  const labeller = new Labeller(scope.objects)
  const isAlike = (state: State, wanted: State): boolean =>
    model.fingerprint({ ...state, store: state.store.map((table) => tables.of(table)) }) === model.fingerprint(wanted)
  const path: Array<PathStep> = []
  let state = exact.initial
  for (const [index, wanted] of states.slice(1).entries()) {
    const step = exact
      .stepsFrom(state)
      .find((other) => isAlike(other.to, wanted) && (index + 2 < states.length || isWanted(other)))
    if (step === undefined)
      throw new Error(`step ${index + 1} of a path has no counterpart without the symmetry of nodes`)
    const commits = step.commits.map(options.isAnonymous ? (commit) => labeller.labelled(commit) : withOwnName)
    path.push({
      ...causeOf(step),
      commits,
      ...(step.action.type === "sync" &&
        options.surroundings && { taken: { model: exact, state, action: step.action } }),
      ...(step.action.type === "change" && { wasQuiescent: exact.isQuiescent(state) })
    })
    state = step.to
  }
  return path
}
