import { existsSync, lstatSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { clientsOf } from "../store/clients.ts";
import { messageOf } from "../../model/errors.ts";
import { fieldsOf } from "../../model/json.ts";
import { isModule, shellQuote } from "../../model/command-words.ts";
import { progressFile } from "../exploration/exploration-log.ts";
import { nightlyFiles } from "../nightly/nightly-directory.ts";
import type { Entry, EntryState } from "../page/common/data.ts";
import { type Manifest, titleOf } from "../store/manifest.ts";
import { readManifest, runFiles, refuseSpecialFiles } from "../store/run-directory.ts";
import { explorationHeadline, runHeadline } from "../text/first-sentence.ts";
import { describeTried } from "../text/run-words.ts";
import { describeNightlyRun, type IsAlive } from "./nightly-entry.ts";

/*
 * An *entry* is an item in the site's list of results: the directory of a run, an exploration or a nightly
 * run.
 */

/** The state of an entry whose manifest could be read. */
type RunState = Exclude<EntryState, "unreadable">;

/**
 * The files that describe a run, and those of a nightly run. The `head` exists from the start, and so marks a
 * directory as an entry. The `later` files may be missing.
 */
const describingFiles = {
  run: { head: runFiles.manifest, later: [] },
  nightly: { head: nightlyFiles.nightlyRun, later: [nightlyFiles.journal, nightlyFiles.summary] },
} as const;

/** A text that changes with an entry's description; undefined if the directory holds no entry. */
export function stampOfEntry(directory: string): string | undefined {
  const files = Object.values(describingFiles).find(({ head }) => existsSync(join(directory, head)));
  if (files === undefined) return undefined;
  return [files.head, ...files.later]
    .map((name) => {
      // A link is not followed, because it may form a loop. `describeEntry` refuses links anyway.
      const stat = lstatSync(join(directory, name), { throwIfNoEntry: false });
      // A manifest is replaced by renaming a new file, so its inode changes even if its time and size do not.
      return stat === undefined ? "" : `${stat.mtimeMs} ${stat.size} ${stat.ino}`;
    })
    .join();
}

/**
 * Describes what a directory holds. It never throws: anything that cannot be read is described as unreadable.
 */
export function describeEntry(directory: string, id: string, isAlive: IsAlive): Entry {
  const isNightly = existsSync(join(directory, nightlyFiles.nightlyRun));
  try {
    // The folder may come from somebody else. Reading a pipe could block forever, and a link may lead
    // anywhere.
    for (const { head, later } of Object.values(describingFiles))
      for (const name of [head, ...later]) refuseSpecialFiles(join(directory, name));
    return isNightly ? describeNightlyRun(directory, id, isAlive) : describeRun(directory, id, isAlive);
  } catch (error) {
    return unreadable(id, isNightly ? "nightly" : "run", messageOf(error));
  }
}

function describeRun(directory: string, id: string, isAlive: IsAlive): Entry {
  const manifest = readManifest(directory);
  const state = stateOf(manifest, directory, isAlive);
  const { kind, startedAt, endedAt } = manifest;
  return {
    id,
    kind: kind === "exploration" ? "exploration" : "run",
    state,
    title: titleOf(manifest),
    setup: setupOf(manifest),
    headline: describeState(manifest, state),
    next: state === "killed" ? nextAfterKill(manifest, directory) : undefined,
    outcome: displayedOutcome(manifest),
    startedAt,
    endedAt,
  };
}

/** What a run has recorded can still be checked. Anything else has to start again. */
function nextAfterKill(manifest: Manifest, directory: string): Entry["next"] {
  if (manifest.kind !== "run" || !existsSync(join(directory, runFiles.history)))
    return manifest.command === null ? undefined : { purpose: "To run it again", command: manifest.command };
  // `check` executes a user's module only if the command line names it.
  const { workload } = manifest.spec;
  const words = ["zabcheck", "check", directory, ...(isModule(workload) ? ["--workload", workload] : [])];
  return { purpose: "To check what it has recorded", command: words.map(shellQuote).join(" ") };
}

function displayedOutcome(manifest: Manifest): Entry["outcome"] {
  return showsDefect(manifest) ? "known-defect" : manifest.outcome;
}

/** "--servers 4" for "zabcheck explore zab --variant half-quorum --servers 4". The title has the variant. */
function optionsOfCommand(command: string): string {
  const shortened = command.replaceAll(/ --(results|variant) \S+/g, "");
  return /^zabcheck \S+ \S+ (.*)$/.exec(shortened)?.[1] ?? "";
}

/** What distinguishes entries with the same title: "faults: kill, seed 7". */
function setupOf(manifest: Manifest): string {
  if (manifest.kind !== "run") return optionsOfCommand(manifest.command ?? "");
  const { spec, origin } = manifest;
  const parts: string[] = [];
  const addOption = (name: string, label: string): void => {
    const value = spec[name];
    const text = Array.isArray(value) ? value.map(String).join(",") : value;
    if (typeof text === "string") parts.push(`${label} ${text}`);
  };

  if (origin !== undefined) parts.push(`${origin.kind} of ${basename(origin.of)}`);
  addOption("program", "program");
  const { members, nodes } = clientsOf(spec);
  if (members.length > 0) parts.push(`nodes ${nodes.join(",")}`);
  else addOption("app", "application");
  if (spec["schedule"] === undefined) addOption("faults", "faults:");
  else parts.push("a fixed schedule");
  for (const [name, value] of Object.entries(fieldsOf(spec["options"])))
    parts.push(`${name}=${typeof value === "string" ? value : JSON.stringify(value)}`);
  parts.push(describeTried(manifest));
  return parts.join(", ");
}

/**
 * A reproduction has the outcome "holds" if it shows its defect as expected. That must not look like good
 * news about the servers, so the list shows it as a known defect.
 */
function showsDefect({ kind, outcome, verdicts }: Manifest): boolean {
  return (
    kind === "reproduction" &&
    outcome === "holds" &&
    verdicts.some(({ counts }) => (counts?.["shown"] ?? 0) > 0)
  );
}

function showsWitness(manifest: Manifest): boolean {
  return manifest.kind === "exploration" && manifest.showsWitness;
}

function stateOf({ status, writer }: Manifest, directory: string, isAlive: IsAlive): RunState {
  if (status === "complete") return "ended";
  if (status === "interrupted" || status === "failed") return status;
  // A killed run cannot update its status. `isAlive` is undefined if this machine cannot tell whether the
  // writing process lives. Then the files decide.
  const isWriterAlive = writer === undefined ? undefined : isAlive(writer);
  const isRunning = isWriterAlive ?? wasWrittenRecently(directory);
  return isRunning ? "going on" : "killed";
}

function describeState(manifest: Manifest, state: RunState): string {
  const { status, verdicts, kind, error } = manifest;
  switch (state) {
    case "going on":
      return status === "checking"
        ? `The ${kind} has ended and is being checked.`
        : `The ${kind} is still running.`;
    case "killed":
      return `The ${kind} was killed before it was checked.`;
    case "failed":
      return `The ${kind} failed: ${error ?? "unknown reason"}`;
    case "ended":
    case "interrupted":
      if (manifest.kind === "exploration" && manifest.finding !== undefined) return manifest.finding;
      if (kind === "reproduction")
        return manifest.report?.headline ?? verdicts.map(({ detail }) => detail).join(" ");
      if (manifest.kind !== "run") return explorationHeadline(verdicts, showsWitness(manifest));
      return runHeadline(manifest);
  }
}

/** True for a minute after the last change of a file that grows. */
function wasWrittenRecently(directory: string): boolean {
  const changed = [runFiles.history, progressFile, runFiles.manifest].map(
    (name) => statSync(join(directory, name), { throwIfNoEntry: false })?.mtimeMs ?? 0,
  );
  return Date.now() - Math.max(...changed) < 60_000;
}

function unreadable(id: string, kind: Entry["kind"], problem: string): Entry {
  return {
    id,
    kind,
    state: "unreadable",
    title: id,
    headline: problem,
    outcome: null,
    startedAt: "",
    endedAt: null,
    problem,
  };
}
