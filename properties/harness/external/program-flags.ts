/** The flags that say how a user's program is built, on which clock it runs, and what it can reach. */
import { choice, defaulted, list, number, text, toggle, type ValuesOf } from "#harness/options/mode.ts"

/** What a program may have beyond its simulated cluster. */
export const isolationFlags = {
  hostNetwork: toggle("Let the program reach the host's network, and run it without a network namespace"),
  env: list("Pass this environment variable on to the program: a name, or a prefix like 'AWS_*' (may be repeated)")
}

export const programFlags = {
  go: text("Build this Go package for virtual time, and run it with the arguments after --"),
  clock: choice("The program's clock (default: virtual with --go or a binary of `plimsoll build`)", [
    "virtual",
    "real"
  ]),
  turnSeconds: defaulted(
    number("Leave virtual time if the program computes or blocks this long at a stretch", 0.1),
    10
  ),
  ...isolationFlags
}
export type ProgramFlags = ValuesOf<typeof programFlags> & { readonly command: ReadonlyArray<string> }
