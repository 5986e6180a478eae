/** Writes a command line that a reader can paste into a shell. */

/** "--shrink-seconds" of "shrinkSeconds". */
export const flagName = (key: string): string => `--${key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`

const shellWord = (word: string): string =>
  /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`

type Value = string | number | boolean | undefined | ReadonlyArray<string>

/** The flags that change only how a result is computed or printed, and those at their defaults, are left out. */
const isLeftOut = (key: string, value: Value): boolean => ["json", "verbose", "junit", "out"].includes(key) ||
  value === undefined || value === (key === "examples") || (key === "shrinkSeconds" && value === 60) ||
  (key === "seeds" && value === 1)

/** The user's own command comes last. */
const commandIn = ({ command }: Readonly<Record<string, Value>>): ReadonlyArray<string> =>
  typeof command === "object" && command.length > 0 ? ["--", ...command] : []

/** `words`: the command and its arguments. `flags`: the values by their keys in the command's definition. */
export const commandText = (words: ReadonlyArray<string>, flags: Readonly<Record<string, Value>>): string =>
  ["npx", "plimsoll", ...words, ...Object.entries(flags).flatMap(([key, value]) => {
    if (isLeftOut(key, value) || key === "command") return []
    const name = key === "filename" ? "-f" : flagName(key)
    return typeof value === "boolean" ? [value ? name : name.replace("--", "--no-")]
      : [value].flat().flatMap((one) => [name, String(one)])
  }), ...commandIn(flags)].map(shellWord).join(" ")
