/** Builds and runs Spin's verifiers for the Promela models in spin/. */
import { spawnSync } from "node:child_process"
import { copyFileSync } from "node:fs"
import { join } from "node:path"
import { packageFile } from "#harness/package-files.ts"

/** One exhaustive search by either checker, in CPU seconds. `setup_s` is compiling the verifier or loading modules. */
export interface Searched {
  readonly states: number
  readonly transitions: number
  readonly search_s: number
  readonly setup_s: number
}

/** Safety only, and none of the features that cost time but do nothing for a model of one process. */
const compilerFlags = "-O2 -w -DSAFETY -DNOREDUCE -DNOFAIR -DNOCOMP -DNOBOUNDCHECK"
/** 2^23 hash slots are four for each state. `-n` omits the list of unreached statements. */
const verifierFlags = "-w23 -n"

/** The programs that a comparison needs and that are not on the PATH. */
export const missingPrograms = (): ReadonlyArray<string> => ([["spin", "-V"], ["gcc", "--version"]] as const)
  .filter(([program, flag]) => spawnSync(program, [flag]).status !== 0).map(([program]) => program)

/** Runs a shell command. The last line of the shell's `times` has the user and system time of its children. */
const timed = (command: string, cwd: string): { readonly output: string; readonly cpu_s: number } => {
  const { status, stderr, stdout } = spawnSync("sh", ["-c", `${command} && times`],
    { cwd, encoding: "utf8", env: { ...process.env, LC_ALL: "C" } })
  const times = status === 0 ? /(\d+)m([\d.]+)s (\d+)m([\d.]+)s\s*$/.exec(stdout) : null
  if (times === null) throw new Error(`${command} failed: ${stdout}${stderr}`)
  return { output: stdout, cpu_s: (Number(times[1]) + Number(times[3])) * 60 + Number(times[2]) + Number(times[4]) }
}

/** Builds the verifier of a model in `directory`, and returns a function that runs its depth-first search. */
export const buildVerifier = (model: string, directory: string): () => Searched => {
  copyFileSync(packageFile(`properties/harness/dev/bench/spin/${model}.pml`), join(directory, `${model}.pml`))
  const setup_s = timed(`spin -a ${model}.pml && gcc ${compilerFlags} -o ${model} pan.c`, directory).cpu_s
  return () => {
    const { cpu_s, output } = timed(`./${model} ${verifierFlags}`, directory)
    const states = /(\d+) states, stored/.exec(output)
    const transitions = /(\d+) transitions \(= stored\+matched\)/.exec(output)
    const isVerified = output.includes("errors: 0") && !/too small|not completed/.test(output)
    if (states === null || transitions === null || !isVerified) throw new Error(`Spin failed on ${model}: ${output}`)
    // Spin counts reaching the initial state as a transition.
    return { states: Number(states[1]), transitions: Number(transitions[1]) - 1, search_s: cpu_s, setup_s }
  }
}
