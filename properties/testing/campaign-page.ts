/** Reads the data of a campaign's page without a browser. */
import { readFileSync } from "node:fs"
import { gunzipSync } from "node:zlib"
import type { CampaignData } from "#traces/page-data/campaign.ts"

export const campaignDataIn = (file: string): CampaignData => JSON.parse(
  gunzipSync(Buffer.from(/id="block-campaign">([^<]*)/.exec(readFileSync(file, "utf8"))![1]!, "base64")).toString())
