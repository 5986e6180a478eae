/** A git repository for tests. */
import { execFileSync } from "node:child_process"

/** Commits every file of the directory, which becomes a repository if it is none. */
export const commitAll = (directory: string): void => {
  const identity = ["-c", "user.name=Test", "-c", "user.email=test@example.com", "-c", "commit.gpgsign=false"]
  for (const args of [
    ["init", "--quiet"],
    ["add", "--all"],
    ["commit", "--quiet", "--message=test"]
  ]) {
    execFileSync("git", ["-C", directory, ...identity, ...args])
  }
}
