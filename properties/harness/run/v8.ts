/**
 * How V8 is set in the processes that are ours alone: the command and the bench. To be imported first.
 *
 * While a process starts, its young generation is small and nearly all in it outlives a collection. V8 concludes that
 * what is made at those places in the code lives long, and makes it in the old generation for ever after: each line of
 * each run, which then keeps its event and the event's objects until the next collection of everything.
 * Measured on the standard cluster: 6 % of the time. No run depends on it.
 */
import { setFlagsFromString } from "node:v8"

setFlagsFromString("--no-allocation-site-pretenuring")
