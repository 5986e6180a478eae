/** Skips a damaged file of a directory, and works out which resources it may have held. */
import { builtInKind, builtInResources } from "#model/kinds/catalogue.ts"
import { kindOf, observedResources } from "#model/observed.ts"
import { BadInput } from "#harness/files/bad-input.ts"
import type { Input } from "#harness/files/input.ts"
import { linesOf } from "#harness/files/lines.ts"
import type { Unreadable } from "#harness/files/record.ts"
import { recordsOf } from "#harness/files/records.ts"

export interface Damage {
  /** "FILE:LINE is not JSON". */
  readonly message: string
  /** The kinds that its text names. Undefined if it may have held any. */
  readonly kinds: ReadonlySet<string> | undefined
}

const kindPattern = /\bkind\\?"?\s*:\s*\\?["']?(\w+)/g

interface Mention {
  readonly kind: string
  /** Undefined unless the key begins its line. */
  readonly indentation: number | undefined
}

const mentionsIn = async (input: Input): Promise<ReadonlyArray<Mention>> => {
  const mentions: Array<Mention> = []
  for await (const lines of linesOf(input)) {
    for (const { text } of lines) {
      const start = /^[\s"-]*/.exec(text)![0].length
      for (const { 1: kind, index } of text.matchAll(kindPattern)) {
        mentions.push({ kind: kind!, indentation: index === start ? index : undefined })
      }
    }
  }
  return mentions
}

/** A file that is cut short may have gone on with any kind, unless it is the list of one kind. */
const kindsIn = async (input: Input, isCut: boolean): Promise<Damage["kinds"]> => {
  const mentions = (await mentionsIn(input)).filter(({ kind }) => kind !== "List")
  const kindOfItems = ({ kind }: Mention): string => kind.replace(/List$/, "")
  if (mentions[0]?.kind.endsWith("List") && isCut) return new Set([kindOfItems(mentions[0])])
  if (isCut || mentions.length === 0) return undefined
  // A kind that is indented further than an item's own is that of a reference, such as an owner's.
  const ofItems = mentions.filter(({ kind }) => !kind.endsWith("List"))
  const least = ofItems.reduce((min, { indentation = Infinity }) => Math.min(min, indentation), Infinity)
  return new Set(mentions.filter(({ indentation = least }) => indentation <= least).map(kindOfItems))
}

export const damageAt = async (input: Input, { line, problem, why }: Unreadable): Promise<Damage> => ({
  message: `${input.name}:${line} ${why}`,
  kinds: await kindsIn(input, problem === "cut" || input.isCut).catch(() => undefined)
})

/** Reads the whole file. `problems` are those that its reader cannot pass over. */
export const damageOf = async (
  input: Input,
  problems: ReadonlyArray<Unreadable["problem"]>
): Promise<Damage | undefined> => {
  try {
    for await (const records of recordsOf(input)) {
      const unreadable = records.find(({ problem }) => problem !== undefined && problems.includes(problem))
      if (unreadable?.problem !== undefined) return await damageAt(input, unreadable)
    }
    return undefined
  } catch (error) {
    if (!(error instanceof BadInput)) throw error
    return { message: error.message, kinds: undefined }
  }
}

/** The built-in resources of which the damaged file may have held objects. No check relates a custom one to others. */
export const resourcesAffectedBy = ({ kinds }: Damage): ReadonlyArray<string> =>
  [...builtInResources, ...observedResources].filter(
    (resource) => kinds?.has((kindOf(resource) ?? builtInKind(resource)!).kind) !== false
  )

export const damagedText = (message: string): string =>
  `${message}. The file was skipped, and the objects that it may hold are unknown`
