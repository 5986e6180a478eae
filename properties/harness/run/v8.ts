/**
 * Sets V8 flags in Plimsoll's own processes: the command and the benchmarks. Import it first.
 *
 * V8 allocates directly in the old generation at sites whose objects mostly survive a collection. It did so for trace
 * events, which then kept their objects alive until the next full collection. Turning this off saved 6% of the time on
 * the standard cluster. It does not affect the result of a run.
 */
import { setFlagsFromString } from "node:v8"

setFlagsFromString("--no-allocation-site-pretenuring")
