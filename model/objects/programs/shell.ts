/**
 * Predicts how a command line ends, alone or as the script of `sh -c`. Nothing is executed.
 *
 * Source: POSIX.1-2024, "Shell Command Language".
 * Deviates: A script knows only whether the files exist that it has created or removed, and a command of the image is
 * assumed to succeed. The prediction stops at a condition that depends on more, and at a function, a subshell, `case`
 * or a background job. (row predicted-programs)
 */
import { type AndOr, type Command, type For, type If, parse, type Statement, type While } from "unbash"
import { Files, type FileStates, isFilePath } from "#model/objects/programs/shell/files.ts"
import { echoed, type Output, Outputs } from "#model/objects/programs/shell/outputs.ts"
import { expand, variablesOf } from "#model/objects/programs/variables.ts"
import { valueOf, type Variables, wordsOf } from "#model/objects/programs/shell/expansion.ts"
import { integerOf, sleepTime_ms, tested, type Words } from "#model/objects/programs/shell/utilities.ts"

export interface Prediction {
  /** The sum of the sleeps; Infinity if the command never ends, and undefined if it does not sleep. */
  readonly sleep_ms: number | undefined
  /** Undefined if it depends on the image. */
  readonly exitCode: number | undefined
  /** True if the command runs no program of the image, so that it serves nothing, and if its end is known. */
  readonly isPlain: boolean
  /** Absent if the command changes no file. */
  readonly files?: Pick<Files, "areKnown" | "changes">
  /** The contents that `echo` gives to files, in order. Absent if it writes to none. */
  readonly outputs?: ReadonlyArray<Output>
}

const unpredictable: Prediction = { sleep_ms: undefined, exitCode: undefined, isPlain: false }
const commands_max = 2_000 // ASSUMED: enough for a loop that counts the seconds of ten minutes.
const succeeding: ReadonlySet<string> = new Set([":", "true", "echo", "printf", "date"])
const settingVariables = /^(\.|source|eval|export|read|readonly|unset|let|declare|typeset|getopts)$/
const leavingLoop = /\b(break|exit|exec|return|kill|pkill|killall|eval|source)\b/

const utilityOf = (path = ""): string => path.replace(/^(\/usr)?(\/local)?\/(bin|busybox)\//, "")
const isShell = (path = ""): boolean => /(^|\/)(ba|da|a|z)?sh$/.test(path)

/** What follows a command: the next one, the end of its loop, the end of the script, or something unknown. */
type Flow = "next" | "break" | "end" | "unknown"
type List = { readonly commands: ReadonlyArray<Statement> }

class Interpreter {
  readonly #source: string
  readonly #variables: Map<string, string | undefined>
  readonly #files: Files
  readonly #outputs = new Outputs()
  #sleep_ms: number | undefined
  /** The status of the last command; undefined if it depends on the image. */
  #status: number | undefined = 0
  #isPlain = true
  /** True once the path through the script rests on the assumed success of a command. */
  #isAssumed = false
  #exitsOnError = false
  #commands = 0

  constructor(source: string, variables: Variables, files: FileStates) {
    this.#source = source
    this.#files = new Files(files)
    this.#variables = new Map(variables)
  }

  predictionAfter(flow: Flow): Prediction {
    const sleep_ms = this.#sleep_ms
    const isUnknown = flow === "unknown" || flow === "break"
    if (isUnknown) this.#files.forget(this.#age_ms)
    const files = {
      ...(this.#files.changes.length > 0 && { files: this.#files }),
      ...(this.#outputs.all.length > 0 && { outputs: this.#outputs.all })
    }
    if (isUnknown) return { ...unpredictable, sleep_ms, ...files }
    return { sleep_ms, exitCode: this.#isAssumed ? undefined : this.#status, isPlain: this.#isPlain, ...files }
  }

  get #age_ms(): number {
    return this.#sleep_ms ?? 0
  }

  /** `isTested`: the list is a condition, in which `set -e` has no effect. */
  list({ commands }: List, isTested: boolean): Flow {
    for (const { background, command } of commands) {
      const flow = background === true ? "unknown" : this.#node(command, isTested)
      if (flow !== "next") return flow
    }
    return "next"
  }

  #node(node: Statement["command"], isTested: boolean): Flow {
    if (++this.#commands > commands_max) return "unknown"
    switch (node.type) {
      case "Command":
        return this.#checked(this.#command(node), isTested)
      case "TestCommand": {
        const test = node.expression
        if (test.type !== "TestBinary") return this.#external()
        const words = [valueOf(test.left, this.#variables), test.operator, valueOf(test.right, this.#variables)]
        return this.#checked(this.#test(words), isTested)
      }
      case "Pipeline":
        return node.commands.every(({ type }) => type === "Command") ? this.#external() : "unknown"
      case "AndOr":
        return this.#andOr(node, isTested)
      case "If":
        return this.#if(node, isTested)
      case "While":
      case "For":
        return this.#loop(node, isTested)
      case "BraceGroup":
        return this.list(node.body, isTested)
      case "Redirected":
        return this.#node(node.command, isTested)
      default:
        return "unknown"
    }
  }

  #checked(flow: Flow, isTested: boolean): Flow {
    const hasFailed = (this.#status ?? 0) !== 0
    return flow === "next" && hasFailed && this.#exitsOnError && !isTested ? "end" : flow
  }

  #andOr({ commands, operators }: AndOr, isTested: boolean): Flow {
    for (const [index, command] of commands.entries()) {
      if (index > 0) {
        this.#isAssumed ||= this.#status === undefined
        const hasSucceeded = (this.#status ?? 0) === 0
        if (hasSucceeded !== (operators[index - 1] === "&&")) continue
      }
      const flow = this.#node(command, isTested || index < operators.length)
      if (flow !== "next") return flow
    }
    return "next"
  }

  #condition(clause: List): boolean | undefined {
    const flow = this.list(clause, true)
    return flow !== "next" || this.#status === undefined ? undefined : this.#status === 0
  }

  #if(node: If, isTested: boolean): Flow {
    for (const branch of [node, ...node.elif]) {
      const isTaken = this.#condition(branch.clause)
      if (isTaken === undefined) return "unknown"
      if (isTaken) return this.list(branch.then, isTested)
    }
    return node.else === undefined ? this.#returns(0) : this.list(node.else, isTested)
  }

  /** The sleeps of a loop count only if the number of its rounds is known. */
  #loop(node: For | While, isTested: boolean): Flow {
    const before_ms = this.#sleep_ms
    const flow = node.type === "For" ? this.#for(node, isTested) : this.#while(node, isTested)
    if (flow === "unknown") {
      this.#files.forget(this.#age_ms)
      this.#sleep_ms = before_ms
    }
    return flow === "break" ? this.#returns(0) : flow
  }

  #for({ body, name, wordlist }: For, isTested: boolean): Flow {
    const values = wordlist?.map((word) => valueOf(word, this.#variables))
    if (values === undefined || values.includes(undefined)) return "unknown"
    for (const value of values) {
      this.#variables.set(name.value, value)
      const flow = this.list(body, isTested)
      if (flow !== "next") return flow
    }
    return "next"
  }

  #while({ body, clause, kind }: While, isTested: boolean): Flow {
    const isConstant = !/[$`]/.test(this.#textOf(clause))
    const isEndless = isConstant && !leavingLoop.test(this.#textOf(body))
    for (let status: number | undefined = 0; ; status = this.#status) {
      const isTrue = this.#condition(clause)
      if (isTrue === undefined) return "unknown"
      if (isTrue !== (kind === "while")) return this.#returns(status)
      const earlierChanges = this.#files.changes.length
      const flow = this.list(body, isTested)
      if (isEndless && flow !== "end") {
        // Only the first round is followed, and each later one may remove the same files again.
        const removes = this.#files.changes.slice(earlierChanges).some(({ exists }) => !exists)
        if (removes || flow !== "next") this.#files.forget(this.#age_ms)
        this.#isPlain &&= flow === "next"
        return this.#sleep(Infinity)
      }
      if (flow !== "next") return flow
    }
  }

  #textOf({ end, pos }: { readonly pos: number; readonly end: number }): string {
    return this.#source.slice(pos, end)
  }

  #command(command: Command): Flow {
    this.#variables.set("?", this.#status?.toString())
    // A command substitution may run a server, and decides the status of an assignment.
    const runsProgram = /\$\((?!\(|expr |date\b)|[<>]\(|`/.test(this.#textOf(command))
    if (runsProgram) this.#external()
    const words = command.name === undefined ? [] : wordsOf(command, this.#variables)
    this.#redirect(command, words)
    if (command.name !== undefined) return this.run(words)
    for (const assignment of command.prefix) {
      if (assignment.type !== "Assignment") continue
      const { append, index, name, value } = assignment
      const isSimple = value.type === "Word" && append !== true && index === undefined
      this.#variables.set(name, isSimple ? valueOf(value, this.#variables) : undefined)
    }
    return this.#returns(runsProgram ? undefined : 0)
  }

  #redirect({ redirects }: Command, [program, ...operands]: Words): void {
    for (const redirect of redirects) {
      if (redirect.type !== "Redirect" || !/^>[>|]?$/.test(redirect.operator) || redirect.target === undefined) continue
      const path = valueOf(redirect.target, this.#variables)
      if (isFilePath(path)) this.#files.create(path, this.#age_ms)
      const { descriptor } = redirect
      const isStdout = descriptor === undefined || (descriptor.type === "FileDescriptor" && descriptor.value === 1)
      const text = isStdout && utilityOf(program) === "echo" ? echoed(operands) : undefined
      if (path !== undefined) this.#outputs.write(path, text, redirect.operator === ">>", this.#age_ms)
    }
  }

  run([path, ...operands]: Words): Flow {
    const name = utilityOf(path)
    if (succeeding.has(name)) return this.#returns(0)
    if (settingVariables.test(name)) this.#variables.clear()
    switch (name) {
      case "false":
        return this.#returns(1)
      case "sleep":
        return this.#sleep(sleepTime_ms(operands))
      case "tail":
        return /^-[fF] \/dev\/null$/.test(operands.join(" ")) ? this.#sleep(Infinity) : this.#external()
      case "touch":
        return this.#touch(operands)
      case "rm":
        return this.#remove(operands)
      case "cat":
      case "ls":
      case "stat":
        return this.#read(operands)
      case "test":
        return this.#test(operands)
      case "[":
        return this.#test(operands.slice(0, -1))
      case "set":
        return this.#set(operands)
      case "exit":
        return this.#exit(operands)
      case "exec":
        if (operands.length === 0) return this.#returns(0)
        return this.run(operands) === "unknown" ? "unknown" : "end"
      case "break":
        return operands.length === 0 ? "break" : "unknown"
      case "continue":
      case "return":
        return "unknown"
      case "trap":
        this.#isAssumed = true
        return this.#external()
      default:
        return this.#external()
    }
  }

  #set(options: Words): Flow {
    const text = options.join(" ")
    if (/(^| )-([a-z]*e|o errexit)/.test(text)) this.#exitsOnError = true
    if (/(^| )\+([a-z]*e|o errexit)/.test(text)) this.#exitsOnError = false
    return this.#returns(0)
  }

  #exit(operands: Words): Flow {
    const code = operands.length === 0 ? this.#status : integerOf(operands[0])
    this.#status = code === undefined ? undefined : code & 255
    this.#isPlain &&= code !== undefined
    return "end"
  }

  #touch(operands: Words): Flow {
    if (operands.length === 0 || !operands.every(isFilePath)) return this.#external()
    for (const path of operands) this.#files.create(path, this.#age_ms)
    return this.#returns(0)
  }

  #remove(operands: Words): Flow {
    const paths = operands.filter((operand) => !/^-[rRf]+$/.test(operand ?? ""))
    if (paths.length === 0 || !paths.every(isFilePath)) return this.#external()
    const isForced = operands.some((operand) => /^-.*f/.test(operand!))
    const status = isForced ? 0 : this.#statusOfReading(paths)
    for (const path of paths) this.#files.remove(path, this.#age_ms)
    return this.#returns(status)
  }

  #read(paths: Words): Flow {
    const status = this.#statusOfReading(paths)
    return paths.length === 0 || status === undefined ? this.#external() : this.#returns(status)
  }

  #statusOfReading(paths: Words): number | undefined {
    const states = paths.map((path) => this.#files.exists(path))
    return states.includes(undefined) ? undefined : Number(states.includes(false))
  }

  #test(operands: Words): Flow {
    const [first, ...rest] = operands
    if (/^-[efr]$/.test(first ?? "") && rest.length === 1) return this.#read(rest)
    const exists = first === "!" && /^-[efr]$/.test(rest[0] ?? "") ? this.#files.exists(rest[1]) : undefined
    if (exists !== undefined && rest.length === 2) return this.#returns(Number(exists))
    const isTrue = tested(operands)
    return isTrue === undefined ? this.#external() : this.#returns(Number(!isTrue))
  }

  #sleep(time_ms: number | undefined): Flow {
    if (time_ms === undefined) return this.#external()
    this.#sleep_ms = (this.#sleep_ms ?? 0) + time_ms
    this.#status = 0
    return time_ms === Infinity ? "end" : "next"
  }

  #external(): Flow {
    this.#isPlain = false
    this.#files.forget(this.#age_ms)
    return this.#returns(undefined)
  }

  #returns(status: number | undefined): Flow {
    this.#status = status
    return "next"
  }
}

/** `variables` are those of the environment whose values are known, and `files` those whose state is. */
export const predict = (
  command: ReadonlyArray<string>,
  variables: Variables = new Map(),
  files: FileStates = new Map()
): Prediction => {
  if (!isShell(command[0])) {
    const interpreter = new Interpreter("", variables, files)
    return interpreter.predictionAfter(interpreter.run(command))
  }
  const start = command.findIndex((word, i) => i > 0 && !word.startsWith("-") && !/^-[a-z]*o$/.test(command[i - 1]!))
  const options = command.slice(1, start)
  const source = command[start]
  if (source === undefined || !options.some((option) => /^-[a-z]*c[a-z]*$/.test(option))) return unpredictable
  try {
    const script = parse(source)
    if ((script.errors?.length ?? 0) > 0) return unpredictable
    const interpreter = new Interpreter(source, variables, files)
    interpreter.run(["set", ...options])
    return interpreter.predictionAfter(interpreter.list(script, false))
  } catch (error) {
    // The parser recurses, so thousands of nested commands overflow the stack.
    if (error instanceof RangeError) return unpredictable
    throw error
  }
}

interface Invocation {
  readonly command?: ReadonlyArray<string>
  readonly args?: ReadonlyArray<string>
  readonly env?: ReadonlyArray<{ readonly name: string; readonly value?: string }>
}

/**
 * The prediction for a container of a pod with these annotations. Without `command`, the arguments go to the image's
 * entrypoint, which is assumed to run them only if they begin with a shell or `sleep`.
 */
export const predictContainer = (
  { args = [], command = [], env = [] }: Invocation,
  annotations: Readonly<Record<string, string>> = {}
): Prediction => {
  if (command.length === 0 && !isShell(args[0]) && utilityOf(args[0]) !== "sleep") return unpredictable
  const variables = variablesOf(env)
  const index = variables.get("JOB_COMPLETION_INDEX") ?? annotations["batch.kubernetes.io/job-completion-index"]
  variables.set("JOB_COMPLETION_INDEX", index)
  const words = [...command, ...args].map((word) => expand(word, variables))
  return predict(words, variables)
}
