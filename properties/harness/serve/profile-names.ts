/** How much of a cluster is served. This file imports nothing, so that the commands' flags can list the names. */

/** "api" is etcd and the API server, as in envtest. "controllers" adds the controllers that need no nodes to clean up. */
export const profiles = ["api", "controllers", "cluster"] as const
export type Profile = typeof profiles[number]
