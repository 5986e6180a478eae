/** Only a campaign with selected properties needs the search, so the command loads it on demand. */
import type { LoadSearcher } from "#harness/search/guided/task.ts"

export const loadSearcher: LoadSearcher = async () => (await import("#harness/search/guided/searcher.ts")).searcher
