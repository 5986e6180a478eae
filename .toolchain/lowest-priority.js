/** A Vitest setup file. The worker then gets only the CPU time that other processes leave unused. */
import { constants, setPriority } from "node:os"

setPriority(constants.priority.PRIORITY_LOW)
