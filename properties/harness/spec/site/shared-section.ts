/** How the rules of every component are applied, so that no component's page repeats it. */
import { viewLag_ms } from "#properties/framework/history/bounds.ts"
import { type Links, pageOf } from "#harness/spec/site/links.ts"
import { facts, html, type Markup, prose } from "#harness/spec/site/markup.ts"
import { unwrapped } from "#harness/spec/text.ts"

const texts: Readonly<Record<string, string>> = {
  "Sync and view": `A component decides about one object at a time, its subject. Such a step is a sync, or a scheduling
    cycle. Its view is what it has in its caches, its clock, and the little that it remembers. The rules call the view
    \`context\`, and the write \`event\`.`,
  "Stale caches": `A write is allowed if the rules allow it in some view that was current during the ${
    viewLag_ms / 1_000
  } s before the request. While a fault may delay the client, the view may date from that long before the fault.`,
  "States and rules": `The view selects the first state whose condition holds, and within it the first phase. The state
    lists the writes that it allows. A write must meet every condition of one rule. A condition named \`applies\` only
    selects among the rules. An arrow between phases shows the usual order, and forbids no other.`,
  "Work and deadlines": `Work is what a component owes in the committed state. It must attempt each piece within its
    deadline, counted from the change that made it due. After a failed attempt it may also wait for its back-off. A
    periodic resync does not extend a deadline.`
}

export const sharedSection = (links: Links): Markup => {
  const exemptions = links.to(pageOf("cluster"), "exemptions", "exemptions")
  return facts([
    ...Object.entries(texts).map(([title, text]) => [title, prose(unwrapped(text))] as const),
    [
      "Faults",
      html`A deadline's clock stops while a fault keeps the component from working, and for the ${exemptions}.`
    ]
  ])
}
