import { expect, it } from "vitest"
import { isTimeZone } from "#model/objects/cron-schedule.ts"

it("knows the time zones that Go knows", () => {
  const known = ["UTC", "EST", "US/Pacific", "Asia/Kolkata", "Etc/GMT+5"]
  expect([...known, "PST", "IST", "", "Local", "europe/paris", "+01:00"].filter(isTimeZone)).toEqual(known)
})
