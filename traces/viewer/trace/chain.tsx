/** The chain of what waits for what. A link leads to its event, or else to the history of its object. */
import type { JSX } from "preact"
import type { ChainLink } from "#traces/page-data/trace.ts"
import type { View } from "#traces/viewer/trace/view.ts"

const Link = ({ link, view }: { link: ChainLink; view: View }): JSX.Element => {
  const { object, row, says } = link
  if (row < 0 && object < 0) return <span>{says}</span>
  const open = (): void => (row >= 0 ? view.reveal(row) : view.showObject(object))
  return (
    <button type="button" onClick={open}>
      {says}
    </button>
  )
}

export const Chain = ({ chain, view }: { chain: ReadonlyArray<ChainLink>; view: View }): JSX.Element => (
  <ol class="chain" aria-label="What waits for what">
    {chain.map((link) => (
      <li class={link.isHeading ? "heading" : ""} style={{ paddingLeft: `${link.depth * 14}px` }}>
        {link.isHeading && link.depth > 0 && <span class="branch" aria-hidden="true" />}
        <Link link={link} view={view} />
      </li>
    ))}
  </ol>
)
