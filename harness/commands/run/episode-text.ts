import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describeFinding } from "../../../checkers/verdicts/sentences/index.ts";
import { formatCount } from "../../../model/index.ts";
import { runFiles } from "../../../results/index.ts";
import { marked } from "../../io/terminal/marked-lines.ts";
import { fileLine, wrap } from "../../io/terminal/summary.ts";
import type { RunResult } from "../../run/run-kind.ts";

/** A longer episode is only in its file, until it is shrunk. */
const stepsShownMax = 40;

/** What a run among peers adds: its differences from the baseline, the unmet situations, and a short episode's steps. */
export function episodeLines({ manifest, directory }: RunResult, isFull: boolean): readonly string[] {
  if (manifest.episodes === undefined) return [];
  const { episode, situations, failures } = manifest.episodes;
  const differences = manifest.verdicts
    .flatMap(({ findings = [] }) => findings)
    .filter(({ kind }) => kind === "differs-from-baseline");
  const lines = differences.flatMap((finding) =>
    marked("differs", `${describeFinding(finding)}.`, { linesMax: 3 }),
  );
  const unmet = situations?.unmet ?? [];
  if (isFull) lines.push(...unmet.flatMap((situation) => marked("not met", situation)));
  else if (unmet.length > 0 && manifest.outcome !== "violated")
    lines.push(
      ...marked(
        "skipped",
        `not met: ${formatCount(unmet.length)}, such as '${unmet[0]}'. --verbose lists them`,
        { linesMax: 3 },
      ),
    );
  if (failures.length === 0) return lines;

  const path = join(directory, runFiles.episode);
  if (episode.moves.length > stepsShownMax || situations !== undefined)
    return [...lines, fileLine("steps", path)];
  const story = readFileSync(path, "utf8").trimEnd().split("\n");
  const shown = isFull ? story : story.filter((line) => !line.startsWith(" "));
  return [
    ...lines,
    "",
    ...shown.flatMap((line) => wrap(line.startsWith(" ") ? "       " : "  ", line.trim())),
    fileLine("steps", path),
  ];
}
