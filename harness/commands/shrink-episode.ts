import { incidentsOf } from "../../checkers/index.ts";
import { plural } from "../../model/index.ts";
import type { RunManifest } from "../../results/index.ts";
import { exitWith, print } from "../io/terminal/command-line.ts";
import { withInterruption } from "../io/terminal/interruption.ts";
import { exitOutcome } from "../io/terminal/known-defects.ts";
import { makeProgress } from "../io/terminal/progress.ts";
import { commandLines, commandOf, fileLine, shortPath } from "../io/terminal/summary.ts";
import { briefVerdictLines } from "../io/terminal/brief-verdicts.ts";
import { printVerdictsAsJson } from "../io/terminal/verdicts.ts";
import type { RunSpec } from "../run/spec.ts";
import { episodeLines } from "./run/episode-text.ts";

interface FailedRun {
  readonly spec: RunSpec;
  readonly manifest: RunManifest;
  readonly directory: string;
  readonly incident: string;
}

/** `zabcheck shrink` for a run among peers: it leaves out the moves that the incident does not need. */
export async function shrinkEpisode(
  { spec, manifest, directory, incident }: FailedRun,
  { results, time, json }: { readonly results: string; readonly time: number; readonly json?: boolean },
): Promise<void> {
  const { episodeOfRun, runAmongPeers } = await import("../run/peers/index.ts");
  const episode = episodeOfRun(manifest, directory, incident);
  const progress = await makeProgress();
  const origin = { kind: "shrink", of: directory } as const;
  const result = await withInterruption(
    (signal) => runAmongPeers(spec, { results, progress, signal, origin }, { episode, shrinkMs: time }),
    progress.note,
  );
  const { verdicts, episodes } = result.manifest;
  const hasReturned = incidentsOf(verdicts).some(({ title }) => title === incident);
  const outcome = hasReturned ? exitOutcome(result.manifest) : "unknown";
  if (json === true)
    printVerdictsAsJson({ verdict: outcome, checks: verdicts, directory: result.directory, episodes });
  else {
    for (const line of [...briefVerdictLines(verdicts), ...episodeLines(result, false), ""]) print(line);
    print(`shrunk from ${plural(episode.moves.length, "step")} to ${episodes!.episode.moves.length}`);
    print(`${outcome}: ${hasReturned ? "it still has" : "it does not have"} the incident '${incident}'`);
    print(fileLine("report", `${result.directory}/report.html`));
    for (const line of commandLines(commandOf("replay", shortPath(result.directory)), "again:  "))
      print(line);
  }
  exitWith(outcome);
}
