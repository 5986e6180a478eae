/** Replays a recorded run and compares it with the record, byte for byte. */
import type { Header, Trace } from "#traces/format.ts"

export type Replay =
  | { readonly same: true; readonly lines: number }
  /** The first difference. A side is undefined if it has no such event. */
  | { readonly same: false; readonly seq: number;
      readonly recorded: string | undefined; readonly replayed: string | undefined }

/** `run` returns the encoded events of the run that the header describes. This file does not know the cluster. */
export const replay = (trace: Trace, run: (header: Header) => ReadonlyArray<string>): Replay => {
  const replayed = run(trace.header)
  const length = Math.max(replayed.length, trace.text.length)
  for (let seq = 0; seq < length; seq++) {
    if (replayed[seq] !== trace.text[seq]) {
      return { same: false, seq, recorded: trace.text[seq], replayed: replayed[seq] }
    }
  }
  return { same: true, lines: length }
}
