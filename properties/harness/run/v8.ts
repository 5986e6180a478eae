/**
 * How V8 is set in the processes that are ours alone: the command and the bench. To be imported first.
 *
 * Where most of what a place in the code has made outlives a collection, V8 makes the rest in the old generation at
 * once. So it did with each line of each run, which then kept its event and the event's objects until the next
 * collection of everything.
 * Measured on the standard cluster: 6 % of the time. No run depends on it.
 */
import { setFlagsFromString } from "node:v8"

setFlagsFromString("--no-allocation-site-pretenuring")
