import { existsSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { worst, type Verdict } from "../../../checkers/index.ts";
import { runFiles, readRunManifest } from "../../../results/index.ts";

/** The servers with a vote, if the directories belong to a run whose manifest names them. */
export function votersOfRun(directories: readonly string[]): readonly string[] | undefined {
  const run = directories
    .map((path) => resolve(path))
    .flatMap((path) => [path, dirname(path)])
    .find(
      (path) => basename(path) === runFiles.servers && existsSync(join(dirname(path), runFiles.manifest)),
    );
  return run === undefined ? undefined : readRunManifest(dirname(run)).cluster.voters;
}

/** The properties that matter most, in this order: the first violated one gives the summary. */
const byWeight = ["nothing-missing", "acknowledged-on-disk", "nothing-kept", "zxid-order"];

/** One sentence about what was lost, or about why that is unknown. */
export function diskSummary(checks: readonly Verdict[]): string {
  const outcome = worst(checks.map(({ verdict }) => verdict));
  const rank = ({ name }: Verdict): number =>
    byWeight.includes(name) ? byWeight.indexOf(name) : byWeight.length;
  const [first] = checks.filter(({ verdict }) => verdict === outcome).toSorted((a, b) => rank(a) - rank(b));
  if (first === undefined || outcome === "holds") {
    const transactions = checks.find(({ name }) => name === "nothing-missing")?.counts?.["transactions"] ?? 0;
    return `Nothing is missing: the servers agree on ${transactions} transactions.`;
  }
  const missing = first.counts?.["missing"] ?? 0;
  const lead = {
    violated:
      missing === 0 ? "" : `${missing} ${missing === 1 ? "transaction is" : "transactions are"} missing: `,
    "known-defect": "No transaction is missing, but a server showed a known defect: ",
    unknown: "It is unknown whether anything is missing: ",
  }[outcome];
  return `${lead}${(first.violation?.summary ?? first.detail).replace(/\.$/, "")}.`;
}
