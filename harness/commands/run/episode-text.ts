import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { EpisodeFailure } from "../../../checkers/index.ts";
import { describeBaseline, describeFinding } from "../../../checkers/verdicts/sentences/index.ts";
import { formatCount, plural } from "../../../model/index.ts";
import { type RunManifest, runFiles } from "../../../results/index.ts";
import { marked } from "../../io/terminal/marked-lines.ts";
import { fileLine, wrap } from "../../io/terminal/summary.ts";
import { titleOf } from "../../run/peers/kind.ts";
import type { RunResult } from "../../run/run-kind.ts";

/** A longer episode is only in its file, until it is shrunk. */
const stepsShownMax = 40;
const reasonsShownMax = 3;

/** What a run among peers adds: its differences from the baseline, the unmet situations, and a short episode's steps. */
export function episodeLines({ manifest, directory }: RunResult, isFull: boolean): readonly string[] {
  if (manifest.episodes === undefined) return [];
  const { episode, situations, failures, shared = [], repaired = [] } = manifest.episodes;
  const differences = manifest.verdicts
    .flatMap(({ findings = [] }) => findings)
    .filter(({ kind }) => kind === "differs-from-baseline");
  const lines = [
    ...repaired.flatMap((failure) =>
      marked("fixed", `${describeOfBaseline(failure)}, and your build passes there.`),
    ),
    ...shared.flatMap((failure) =>
      marked("shared", `${describeOfBaseline(failure)} too (${plural(failure.count, "episode")}).`),
    ),
    ...differences.flatMap((finding) => marked("differs", `${describeFinding(finding)}.`)),
    ...droppedPatchLines(manifest, isFull),
  ];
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

function describeOfBaseline({ causes, kind, baseline }: EpisodeFailure): string {
  const name = causes?.join(" or ") ?? `'${titleOf({ kind })}', which no known defect explains`;
  return `${name}: ${describeBaseline(baseline!.release)} fails`;
}

function droppedPatchLines({ build }: RunManifest, isFull: boolean): readonly string[] {
  const byReason = [...Map.groupBy(build?.patches?.unfit ?? [], ({ reason }) => reason)];
  const shown = isFull ? byReason : byReason.slice(0, reasonsShownMax);
  const lines = shown.flatMap(([reason, patches]) =>
    marked("note", `No patch for ${patches.map(({ name }) => name).join(", ")}: ${reason}.`, {
      linesMax: isFull ? Infinity : 3,
    }),
  );
  const others = byReason.slice(shown.length).flatMap(([, patches]) => patches).length;
  return others === 0
    ? lines
    : [...lines, ...marked("note", `No patch for ${others} more. --verbose says why.`)];
}
