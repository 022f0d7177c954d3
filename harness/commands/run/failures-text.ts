import { dirname, join } from "node:path";
import { plural } from "../../../model/index.ts";
import type { SearchFailure, SearchRecord } from "../../../results/index.ts";
import { commandLines, commandOf, paragraph, shortPath, wrap } from "../../io/terminal/summary.ts";
import type { RunResult } from "../../run/run-kind.ts";

const indent = "    ";

/** What a search with `--continue` has found: one failure of each kind, with the command that repeats it. */
export function failureLines({ manifest: { search }, directory }: RunResult): readonly string[] {
  if (search?.failures === undefined || search.failures.length === 0) return [];
  const linesOf = (
    { title, scenario, faults, trials, run }: SearchFailure,
    index: number,
  ): readonly string[] => [
    ...wrap(
      `${index + 1}.`.padEnd(indent.length),
      `${title}, in ${plural(trials, "trial")}: ${[scenario, ...faults].join("; ")}`,
    ),
    ...commandLines(commandOf("replay", shortPath(join(dirname(directory), run))), indent),
  ];
  return [
    "",
    ...paragraph(introduction(search, search.failures.length)),
    ...search.failures.flatMap(linesOf),
  ];
}

function introduction({ scenarios, singles, pairs, unconfirmed }: SearchRecord, kinds: number): string {
  const isFinished = [scenarios, singles, pairs].every(({ tried, missed, of }) => tried + missed >= of);
  return [
    `The search found ${plural(kinds, "kind")} of failure. The first is shown above.`,
    "A trial that fails gets no further faults.",
    unconfirmed > 0 && `${plural(unconfirmed, "other trial")} failed, but not again with fresh processes.`,
    !isFinished && "The plan is not finished: increase --time, unless the program fails without any fault.",
  ]
    .filter(Boolean)
    .join(" ");
}
