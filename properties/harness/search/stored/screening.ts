/** Checks properties on stored runs. One history serves all the properties of a run. */
import type { Line } from "#model/events.ts"
import { History, isChange } from "#properties/framework/history.ts"
import type { Property } from "#properties/framework/property.ts"
import { allowsAll } from "#harness/checks/users/assumptions.ts"
import { StoredNeeds } from "#harness/search/stored/needs.ts"
import { type StoredRun, type StoredRuns, timeEvents } from "#harness/search/stored/runs.ts"
import { type Screened, screenFor } from "#harness/search/stored/screen.ts"

export interface Subject {
  readonly property: Property
  readonly needs: StoredNeeds
}

export const subjectOf = (property: Property): Subject => ({ property, needs: new StoredNeeds(property) })

/** True if the run keeps the property's assumptions, has what it requires, and shows all that it reads. */
export const isAbout = (run: StoredRun, { needs, property: { assume, require = [] } }: Subject): boolean =>
  needs.areMetBy(run) &&
  require.every((name) => run.disturbances.includes(name)) &&
  (assume === undefined || allowsAll(assume, run.disturbances))

const columnOf = ({ event }: Line): string => {
  if (isChange(event)) return event.resource
  const subject = event.type.slice(0, event.type.indexOf("."))
  return subject === "time" ? timeEvents : subject
}

const withoutSubject: Screened = { meetsPremise: false }

/**
 * Returns the result for each subject, or undefined if the run is not about it. A property that reads a further column
 * is checked again with that column. The earlier runs stay valid, because it has read no such column in them.
 */
export const screenRun = (
  runs: StoredRuns,
  run: StoredRun,
  subjects: ReadonlyArray<Subject>
): ReadonlyArray<Screened | undefined> => {
  const results = subjects.map((subject) => (isAbout(run, subject) ? withoutSubject : undefined))
  const due = subjects.filter(({ needs }, index) => results[index] !== undefined && needs.hasSubjectIn(runs, run))
  if (due.length === 0) return results

  const history = new History()
  const screens = due.map(({ property }) => screenFor(property, history))
  const columns = due.map(({ needs }) => needs.columns).reduce((all, own) => all.union(own))
  const lines = runs.linesOf(run, columns)
  for (const line of lines) history.onEvent(line)

  for (const [index, subject] of due.entries()) {
    const { needs } = subject
    const own = needs.columns.size === columns.size ? lines : lines.filter((line) => needs.columns.has(columnOf(line)))
    history.usersReads.clear()
    const screened = screens[index]!({ lines: own, history, end_ms: run.end_ms })
    const further = [...history.usersReads].filter((name) => needs.add(name))
    results[subjects.indexOf(subject)] = further.length === 0 ? screened : screenRun(runs, run, [subject])[0]
  }
  return results
}
