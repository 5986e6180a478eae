/** A scope that is searched with the components' own rules: its objects, what moves, what users do, and its bounds. */
import type { Change as ComponentChange } from "#model/change.ts"
import type { Mover, Observed, Process } from "#model/composition/mover.ts"
import type { Request, Stored } from "#model/composition/requests.ts"
import type { Step } from "#model/events/steps.ts"

export interface Moment {
  /** The stored objects. */
  readonly objects: Observed
  /** For each item of `sequences`, how many of its changes have been made. */
  readonly done: ReadonlyArray<number>
  /** True if no mover has a step. */
  readonly isQuiescent: boolean
}

/** What a user or a fault does. It need never happen. */
export interface Change {
  readonly says: string
  /** The writes that a chart may emit, with `verb` for `type`, and without `evict`. */
  readonly requests: ReadonlyArray<Request>
  /** The same change in a simulated run. */
  readonly step?: Step
}

/** The changes of which one may come next. */
export type Changes = (moment: Moment) => ReadonlyArray<Change>

interface Described {
  readonly id: string
  readonly says: string
  /** A warning does not end the search, and does not change the verdict. */
  readonly isWarning?: boolean
}

export interface StateProperty extends Described {
  /**
   * always: no state has a problem. stays: no step leads from a state without a problem to one with a problem.
   * eventually: no fair run has a problem for ever. Reports show `stays` as `always`.
   */
  readonly kind: "always" | "stays" | "eventually"
  /** The states that it is about (default: all). The property is inconclusive if there is none. */
  readonly applies?: (moment: Moment) => boolean
  /** Returns a text, or undefined if all is well. */
  readonly problem: (moment: Moment) => string | undefined
  /** True if it holds only where the components' writes end in every fair run. Only Plimsoll sets this. */
  readonly presumesEnd?: true
}

/** A mover judges it in the view of each of its writes. */
export interface DecisionProperty extends Described {
  readonly kind: "decision"
}

/** No commit has a problem in the state after its step. Only Plimsoll makes such a property. */
export interface CommitProperty extends Described {
  readonly kind: "commit"
  /** Returns undefined for a commit that it is not about. An absent version stands for the object's absence. */
  readonly judge: (
    commit: { readonly before: Stored | undefined; readonly after: Stored | undefined },
    moment: Moment
  ) => { readonly problem: string | undefined } | undefined
}

/** The form in which the search checks a property. The harness gives each declared property this form. */
export type RuleProperty = StateProperty | DecisionProperty | CommitProperty

export interface RuleBounds {
  /**
   * For each process, how many writes its cache of each resource may lack (default: 0). The built-in processes are
   * `controller-manager` and `scheduler`.
   */
  readonly lag?: Readonly<Partial<Record<Process, number>>>
  /**
   * How many crashes may happen in all (default: 0). The process restarts at once, and forgets its own writes and its
   * memory.
   */
  readonly crashes?: number
  /**
   * By default a restarted process lists the stored objects, as since Kubernetes 1.35. With true, its caches may be as
   * old as before.
   */
  readonly hasStaleRelist?: boolean
  /** The name of a condition to remove from all rules. */
  readonly without?: string
}

/** For the results of `always`, `leadsTo` and `eventually`, write `RuleScope<Property>`. */
export interface RuleScope<Checked = RuleProperty> extends RuleBounds {
  /** The name for `--scope`. */
  readonly name: string
  /** A sentence for the report. */
  readonly says: string
  /** The objects of the first state. A workload has no pods yet. */
  readonly objects: ReadonlyArray<Stored>
  /** Your controllers, and the result of `moversFor` if you need its options. */
  readonly movers: ReadonlyArray<Mover>
  /** The changes of one sequence happen in order. The sequences are independent. */
  readonly sequences: ReadonlyArray<ReadonlyArray<Changes>>
  readonly properties: ReadonlyArray<Checked>
  /**
   * The controllers, by name, and the items of `sequences` that need not have a step in any state. Any other without a
   * step makes the verdict inconclusive.
   */
  readonly idle?: ReadonlyArray<string | Changes>
  /**
   * The default controllers and admission plugins that the cluster lacks, such as "scheduler", "kubelet",
   * "garbage-collector" or "StorageObjectInUseProtection".
   */
  readonly leavesOut?: ReadonlyArray<string>
  /** With true, every cache is up to date at some moment during each `after` of a chart. */
  readonly delaysOutlastLag?: boolean
  /** A result of `change`, for one of the built-in controllers or the scheduler. */
  readonly change?: ComponentChange | undefined
  /** Set by `withSymmetry`. */
  readonly symmetry?: { readonly parts: ReadonlySet<object>; readonly laterObjects: ReadonlyArray<Stored> } | undefined
}

const partsOf = ({ change, movers, properties, sequences }: RuleScope<object>): ReadonlyArray<object> => [
  ...(change === undefined ? [] : [change]),
  ...movers,
  ...sequences.flat(),
  ...properties
]

/**
 * Declares that the scope's present movers, changes and properties treat all nodes and zones alike: none depends on a
 * name, stores a generated one, or changes a Node's metadata. The search then merges the states that differ only in
 * those names. A name that the scope's objects or `laterObjects` mention stays distinct.
 * Deviates: In such a scope, a process's caches of pods, Nodes and PVCs lag together. No verdict rests on this, because
 * the exhaustive search claims *held* only of its scopes, and the simulator must repeat its counterexamples.
 */
export const withSymmetry = <Scope extends RuleScope<object>>(
  scope: Scope,
  laterObjects: ReadonlyArray<Stored> = []
): Scope => ({
  ...scope,
  symmetry: { parts: new Set(partsOf(scope)), laterObjects }
})

/** False once a mover, a change or a property was added or replaced after `withSymmetry`. */
export const isSymmetric = (scope: RuleScope): boolean =>
  partsOf(scope).every((part) => scope.symmetry?.parts.has(part)) &&
  !scope.movers.some(({ initialMemory, namesNodes }) => namesNodes || initialMemory)

/** What the search of the rules leaves out, for reports. The header of each steps.ts has the details. */
export const abstractions: ReadonlyArray<string> = [
  "the rules see no time pass, and a timer may end at any moment",
  "every container starts and becomes ready, and stays so while its node runs",
  "the scheduler takes any node with the highest score, and does not preempt"
]
