/** Bounds on the Events that components write. Source: client-go tools/record/{event,events_cache}.go, v0.37. */
export const eventTtl_ms = 3_600_000 // --event-ttl of kube-apiserver
export const queuedEvents_max = 1_000 // maxQueuedEvents
export const eventAttempts_max = 12 // maxTriesPerEvent
export const eventRetry_ms = 10_000 // defaultSleepDuration
export const rememberedEvents_max = 4_096 // maxLruCacheEntries
/** This many different messages of one reason are combined, unless that reason pauses for `similarEvents_ms`. */
export const similarEvents_max = 10 // defaultAggregateMaxEvents
export const similarEvents_ms = 600_000 // defaultAggregateIntervalInSeconds
/** A source may write a burst of Events of one type about one object, and then one in each interval. */
export const eventBurst = 25 // defaultSpamBurst
export const eventInterval_ms = 300_000 // defaultSpamQPS
