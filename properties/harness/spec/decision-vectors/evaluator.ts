/** Applies a decision chart to a sample in the form of a vector. */
import { type AnyWrite, conditionNamed } from "#model/specification.ts"
import { type Read, recordingReads } from "#properties/framework/specification/reads.ts"
import type { WorkResult, WriteResult } from "#harness/spec/decision-vectors.ts"
import type { Sample } from "#harness/spec/decision-vectors/harvest.ts"
import { type Collections, readerOf } from "#harness/spec/decision-vectors/json-form.ts"
import { plainFormOf } from "#harness/spec/decision-vectors/plain-views.ts"
import { resultsOf } from "#harness/spec/decision-vectors/results.ts"
import type { Decider } from "#harness/spec/decisions.ts"
import type { Json } from "#harness/spec/shape.ts"

export type Result = WorkResult | WriteResult

interface Inputs {
  readonly view: never
  readonly write?: AnyWrite
}

export interface Evaluator {
  readonly viewOf: (sample: Sample) => unknown
  readonly resultOf: (sample: Sample) => Result
  /** What the chart reads for its result, or only what one condition of the write's rule reads. */
  readonly readsOf: (sample: Sample, condition?: string) => ReadonlyArray<Read>
}

export const evaluatorOf = (decider: Decider, collections: Collections): Evaluator => {
  const { ofWork, ofWrite } = resultsOf(decider)
  const { toView } = plainFormOf(decider.name)
  const read = readerOf(collections)
  const inputsOf = (sample: Sample): Inputs => read(sample as Json) as Inputs
  const resultOf = ({ view, write }: Inputs): Result =>
    write === undefined ? ofWork(toView(view)) : ofWrite(toView(view), write)
  return {
    viewOf: (sample) => toView(inputsOf(sample).view),
    resultOf: (sample) => resultOf(inputsOf(sample)),
    readsOf: (sample, name) => {
      const reads: Array<Read> = []
      const plain = inputsOf(sample)
      const recorded = recordingReads(plain, (one) => reads.push(one))
      if (name === undefined) resultOf(recorded)
      else {
        const condition = conditionNamed(decider.chart, toView(plain.view), plain.write!, name)
        condition?.holds(toView(recorded.view), recorded.write)
      }
      return reads
    }
  }
}
