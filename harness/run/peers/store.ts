import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import {
  type Played,
  historyOf,
  messagesOf,
  overriddenAmongPeers,
  storyOf,
} from "../../../clusters/peers/index.ts";
import { shellQuote } from "../../../model/command-words.ts";
import {
  encodeEvent,
  encodeHeader,
  formatMessageLine,
  inWords,
  redact,
  serverName,
} from "../../../model/index.ts";
import type { Setup } from "../../../model/peers/index.ts";
import { RunDirectory, type RunManifest, renderRun, writeAtomically } from "../../../results/index.ts";
import { analyzeRun, saveAnalysis } from "../analysis/analyze-run.ts";
import { newManifest } from "../new-manifest.ts";
import { formatRunSpec } from "../parse-spec.ts";
import type { RunEnvironment, RunResult } from "../run-kind.ts";
import { signRun } from "../signature.ts";
import { wordsOfRun } from "../spec-flags.ts";
import type { RunSpec } from "../spec.ts";
import type { Findings } from "./search.ts";
import type { Servers } from "./servers.ts";

function membersOf({
  servers,
  observers,
}: Pick<Setup, "servers" | "observers">): Pick<RunManifest["cluster"], "servers" | "voters"> {
  const ids = Array.from({ length: servers }, (_, at) => at + 1);
  return {
    servers: ids.map(serverName),
    voters: ids.filter((id) => !observers.includes(id)).map(serverName),
  };
}

/** The directory exists before the first episode, so that a killed run leaves a trace. */
export function createRun(
  spec: RunSpec,
  { build, settings }: Servers,
  { results, origin }: RunEnvironment,
): RunDirectory {
  const name = spec.distribution ?? spec.image;
  const overridden = overriddenAmongPeers(settings);
  const directory = RunDirectory.create<RunManifest>(
    results,
    newManifest({
      scenario: spec.workload,
      command: ["zabcheck", ...wordsOfRun(spec).map(redact)].map(shellQuote).join(" "),
      seed: spec.seed,
      spec: formatRunSpec(spec),
      durationMs: spec.time,
      clients: 0,
      cluster: {
        kind: "peers",
        version: `zookeeper ${build.version}`,
        ...membersOf({ servers: 3, observers: [] }),
      },
      build: {
        name: name === undefined ? null : basename(resolve(name)),
        imageIds: [],
        settings: Object.fromEntries(
          Object.entries(settings).flatMap(([key, value]) =>
            overridden.includes(key) ? [] : [[key, String(value)]],
          ),
        ),
        jvmFlags: spec.jvm ?? [],
        patches: { loaded: build.patches.map((patch) => patch.name), unfit: build.unfit },
      },
      schedule: [],
      requestedFaults: [],
      notChecked: [{ name: "session-lease", reason: "the model decides when a session's time is up" }],
      ...(origin && { origin }),
      ...(overridden.length > 0 && {
        warnings: [`Among peers, these settings do not apply: ${inWords(overridden)}.`],
      }),
    }),
    signRun,
  );
  if (origin !== undefined) directory.update({ command: `zabcheck replay ${shellQuote(directory.path)}` });
  writeAtomically(directory.file("history"), encodeHeader());
  return directory;
}

function writeEpisode(directory: RunDirectory, played: Played): void {
  const { setup } = played.episode;
  const times = played.steps.flatMap(({ happenings }) => happenings.map(({ timeMs }) => timeMs));
  const [zeroMs = 0] = times;
  const events = historyOf(played, zeroMs).map((event, index) => encodeEvent({ index, ...event }));
  writeAtomically(directory.file("history"), encodeHeader() + events.join(""));
  writeAtomically(
    directory.file("messages"),
    messagesOf(played)
      .map((event) => `${formatMessageLine(event)}\n`)
      .join(""),
  );
  writeAtomically(directory.file("episode"), storyOf(played));

  // An earlier episode may have left other files.
  rmSync(directory.file("servers"), { recursive: true, force: true });
  const folder = join(directory.file("servers"), serverName(setup.tested));
  const texts = [...played.files].map(
    ([path, bytes]) => [path, path.includes("/") ? bytes : redact(bytes.toString())] as const,
  );
  for (const [path, content] of [...texts, ["server.log", redact(played.log.join("\n"))] as const]) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), content);
  }
  directory.update({
    cluster: { ...directory.manifest.cluster, ...membersOf(setup) },
    clients: setup.servers,
    messagesZeroMs: zeroMs,
    logsZeroMs: Math.floor(performance.timeOrigin + zeroMs),
    stoppedNs: Math.round(((times.at(-1) ?? 0) - zeroMs) * 1e6),
  });
}

/** Stores what has been found so far, with the episode that is shown. */
export function storeFindings(directory: RunDirectory, { record, shown }: Findings): void {
  if (shown !== undefined) writeEpisode(directory, shown);
  directory.update({ episodes: record });
}

/** Checks the stored episode like any run. */
export async function finishRun(
  directory: RunDirectory,
  findings: Findings,
  { signal, report = true }: RunEnvironment,
): Promise<RunResult> {
  storeFindings(directory, findings);
  directory.update({ status: signal.aborted ? "interrupted" : "checking" });
  saveAnalysis(directory, await analyzeRun(directory.path));
  if (report) await renderRun(directory.path);
  return { directory: directory.path, history: directory.file("history"), manifest: directory.manifest };
}
