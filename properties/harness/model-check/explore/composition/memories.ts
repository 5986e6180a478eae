/** What the movers remember of their subjects. A memory ends with its process, or when no cache shows its subject. */
import type { Mover, Process } from "#model/composition/mover.ts"
import type { Stored } from "#model/composition/requests.ts"
import { aged } from "#model/composition/resource-versions.ts"
import { keyOf } from "#model/kinds.ts"
import type { Pool } from "#harness/model-check/explore/composition/pool.ts"
import { type Commit, type Store, versionsIn } from "#harness/model-check/explore/composition/tables.ts"

interface Memory {
  readonly process: Process | undefined
  readonly subject: string
  readonly value: object
}

/** By mover and subject. A mover's initial memory has no entry. */
export type Memories = Readonly<Record<string, Memory>>

const subjectKey = (subject: Stored): string => `${subject.kind} ${keyOf(subject)} ${subject.metadata.uid}`
const entryKey = (mover: Mover, subject: Stored): string => `${mover.name}: ${subjectKey(subject)}`

const filtered = (memories: Memories, isKept: (memory: Memory) => boolean): Memories =>
  Object.fromEntries(Object.entries(memories).filter(([, memory]) => isKept(memory)))

export const recalled = (memories: Memories, mover: Mover, subject: Stored): object | undefined =>
  mover.initialMemory && (memories[entryKey(mover, subject)]?.value ?? mover.initialMemory)

export const stored = (pool: Pool, memories: Memories, mover: Mover, subject: Stored, value: object): Memories => {
  const key = entryKey(mover, subject)
  const { [key]: _, ...others } = memories
  if (pool.idOf(value) === pool.idOf(mover.initialMemory)) return pool.shared(others)
  const memory = { process: mover.process, subject: subjectKey(subject), value: pool.shared(value) }
  return pool.shared({ ...others, [key]: memory })
}

/** A waiting mover has a second entry for the subject. A crash removes it, because a new process lists. */
const waitingKey = (mover: Mover, subject: Stored): string => `${entryKey(mover, subject)} is waiting`

export const isWaiting = (memories: Memories, mover: Mover, subject: Stored): boolean =>
  mover.wakeUps !== undefined && waitingKey(mover, subject) in memories

export const waiting = (pool: Pool, memories: Memories, mover: Mover, subject: Stored): Memories => {
  const memory = { process: mover.process, subject: subjectKey(subject), value: {} }
  return pool.shared({ ...memories, [waitingKey(mover, subject)]: memory })
}

export const woken = (pool: Pool, memories: Memories, mover: Mover, subject: Stored): Memories => {
  const { [waitingKey(mover, subject)]: _, ...others } = memories
  return pool.shared(others)
}

export const withoutProcess = (memories: Memories, crashed: Process): Memories =>
  filtered(memories, ({ process }) => process !== crashed)

/** The resourceVersions that the memories have of the written object become older. */
export const afterCommit = (memories: Memories, { before }: Commit, age_max: number): Memories =>
  before === undefined ? memories : aged(memories, before, age_max)

export const ofExistingSubjects = (pool: Pool, memories: Memories, store: Store): Memories => {
  if (Object.keys(memories).length === 0) return memories
  const existing = new Set(versionsIn(pool, store).map(subjectKey))
  return pool.shared(filtered(memories, ({ subject }) => existing.has(subject)))
}
