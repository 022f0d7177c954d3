import { Option } from "commander";
import { messageOf } from "../../../model/index.ts";
import { printNote } from "./command-line.ts";

/** What the commit that `git bisect` looks for has brought. */
export type SoughtChange = "defect" | "fix";

/** `git bisect run` takes 0 for an old commit and 1 for a new one, and skips a commit after 125. */
const exitCodes = {
  defect: { absent: 0, present: 1, undecided: 125 },
  fix: { present: 0, absent: 1, undecided: 125 },
} as const;

type Presence = keyof (typeof exitCodes)[SoughtChange];

export function bisectOption(): Option {
  const help = "exit codes for git bisect run, to find the commit with this change";
  return new Option("--bisect <change>", help).choices(Object.keys(exitCodes));
}

/**
 * Sets the exit code from what `test` finds. If the build is missing or does not start, Git would read our
 * error code as "this commit is new". So any error counts as undecided, and Git skips the commit.
 */
export async function exitForBisect(change: SoughtChange, test: () => Promise<Presence>): Promise<void> {
  const presence = await test().catch((error: unknown): Presence => {
    printNote(`this build cannot be tested: ${messageOf(error)}`);
    return "undecided";
  });
  process.exitCode = exitCodes[change][presence];
}
