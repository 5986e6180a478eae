import { fileURLToPath } from "node:url"
import { defineConfig } from "vitest/config"

export default defineConfig({
  test: {
    include: ["{model,impl,properties,traces}/**/*.test.ts"],
    pool: "forks",
    // One for each core: by default one is left free, which of two is half.
    maxWorkers: "100%",
    // No test replaces a module, and a run is the same in any process: what is loaded serves the next file too.
    isolate: false,
    // For the commands that tests start, as plimsoll.js does for a user.
    env: { NODE_COMPILE_CACHE: fileURLToPath(new URL("node_modules/.cache/node", import.meta.url)) },
    testTimeout: 300_000,
    hookTimeout: 300_000
  }
})
