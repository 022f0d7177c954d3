import { statSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { gzipSync } from "node:zlib";
import { pathLines } from "../../checkers/models/index.ts";
import type { Observation } from "../../checkers/histories/applications/index.ts";
import { chunksOf } from "../../checkers/histories/readers/index.ts";
import { refuseOverwrite } from "../../checkers/support/outputs.ts";
import type { Outcome, Verdict } from "../../checkers/verdicts/verdict.ts";
import { type Event, encodeEvent, encodeHeader } from "../../model/history/index.ts";
import { redact, redactData } from "../../model/secrets.ts";
import { columnFile, encodeColumns } from "../columns/column-file.ts";
import { HistoryIntake } from "../columns/history-intake.ts";
import { defectMarkdown } from "../defects/markdown.ts";
import { isExploration, readExploration } from "../exploration/store-exploration.ts";
import type { CheckedFile, Entry, InlinedData } from "../page/common/data.ts";
import type { Manifest } from "../store/manifest.ts";
import { readManifest, runFiles } from "../store/run-directory.ts";
import { writeAtomically } from "../store/write-file.ts";
import { explorationHeadline, headlineOf } from "../text/first-sentence.ts";
import { failureLines, ticketOf } from "../text/ticket.ts";
import { inlineEntry } from "./one-file.ts";
import { inlinedDocument, readPageFiles } from "./page-files.ts";
import { StoreReader } from "./store-reader.ts";

/**
 * The page reads a smaller history in a tenth of a second. For a larger one, it gets the columns ready-made.
 */
const largeHistoryBytes = 16_000_000;

/**
 * Writes the report.html of a run or an exploration, which is the page with its data inside, and returns its
 * path. Also works for killed runs. Throws InputError if the directory contains none, or if its report.html is
 * not zabcheck's.
 */
export async function renderRun(directory: string): Promise<string> {
  const manifest = readManifest(directory);
  const path = join(directory, runFiles.report);
  refuseOverwrite(path, "report");
  const text = isExploration(directory) ? textOfExploration(directory) : textOfRun(manifest);
  const history = join(directory, runFiles.history);
  if ((statSync(history, { throwIfNoEntry: false })?.size ?? 0) >= largeHistoryBytes)
    writeAtomically(join(directory, columnFile), columnsOf(chunksOf(history)));
  // A report never changes, so it must not show its run as still running.
  const isAlive = (): boolean => false;
  // The store needs the run's own name, which a path such as "." lacks.
  const absolute = resolve(directory);
  const reader = new StoreReader(dirname(absolute), manifest.zabcheck, isAlive);
  writeAtomically(path, inlineEntry(reader, basename(absolute), { text }));
  return path;
}

function columnsOf(history: Iterable<Uint8Array>): Uint8Array {
  const intake = new HistoryIntake(runFiles.history);
  for (const chunk of history) intake.write(chunk);
  intake.finish();
  return encodeColumns(intake.history);
}

/** The text for readers without scripts. That of a reproduction ends with the paths of its runs' reports. */
function textOfRun(manifest: Manifest): string {
  if (manifest.kind !== "reproduction") return ticketOf(manifest);
  const { report, runs } = manifest;
  const text = report === undefined ? ticketOf(manifest) : defectMarkdown(report);
  return [text, ...runs.map((run) => `${run}/${runFiles.report}`)].join("\n");
}

function textOfExploration(directory: string): string {
  const { result, words = [], command } = readExploration(directory);
  const { counterexample, verdicts } = result;
  const plain = { changes: false, hidden: [], watch: () => [] };
  const steps = counterexample === null ? [] : ["", ...pathLines(counterexample, words, plain)];
  return [
    explorationHeadline(verdicts, counterexample?.kind === "witness"),
    ...steps,
    "",
    `Reproduce: ${command}`,
  ].join("\n");
}

export interface CheckedHistory {
  /** The name of the file. */
  readonly title: string;
  /** The verdict of the command that writes the page. */
  readonly outcome: Outcome;
  /** Sentences about the history and how it was read. */
  readonly notes: readonly string[];
  readonly verdicts: readonly Verdict[];
  readonly events: readonly Event[];
  readonly observations?: readonly Observation[] | undefined;
  /** By default, the worst verdict gives it. */
  readonly headline?: string;
  /** What follows the headline for readers without scripts. By default, the verdicts give it. */
  readonly failures?: readonly string[];
  readonly numbering?: CheckedFile["numbering"];
  readonly allFiles?: CheckedFile["allFiles"];
  readonly diagnosis?: CheckedFile["diagnosis"];
  /** More files of the entry, by their paths. */
  readonly files?: { readonly [path: string]: string };
}

/**
 * The page about a history that was checked without a run, as one self-contained file. The page can show only
 * entries of a store. So this makes up a store with one entry, whose files are named like those of a run.
 */
export function renderHistory(checkedHistory: CheckedHistory): string {
  const { events, files = {}, ...description } = checkedHistory;
  const {
    title,
    outcome,
    notes,
    verdicts,
    observations,
    diagnosis,
    numbering,
    allFiles,
    headline = headlineOf(verdicts),
    failures = failureLines(verdicts),
  } = redactData(description);
  const entry: Entry = {
    id: "history",
    kind: "run",
    state: "ended",
    title,
    headline,
    outcome,
    startedAt: "",
    endedAt: null,
  };
  const facts: CheckedFile = { verdicts, notes, observations, diagnosis, numbering, allFiles };
  const data = storeWithOneEntry(entry, filesOfHistory(facts, events, files));
  const text = [title, ...notes, "", headline, ...failures].join("\n");
  return inlinedDocument(readPageFiles(), data, { title, text });
}

/** The content of each file, by its path. `facts` replace the manifest, and are already redacted. */
function filesOfHistory(
  facts: CheckedFile,
  events: readonly Event[],
  moreFiles: { readonly [path: string]: string },
): ReadonlyMap<string, Uint8Array> {
  const lines = [encodeHeader(), ...events.map(encodeEvent)];
  const history = Buffer.concat(lines.map((line) => Buffer.from(redact(line))));
  const contents = new Map<string, Uint8Array>();
  contents.set(runFiles.manifest, Buffer.from(JSON.stringify(facts)));
  contents.set(runFiles.history, history);
  for (const [path, text] of Object.entries(moreFiles)) contents.set(path, Buffer.from(redact(text)));
  if (history.length >= largeHistoryBytes) contents.set(columnFile, columnsOf([history]));
  return contents;
}

function storeWithOneEntry(entry: Entry, contents: ReadonlyMap<string, Uint8Array>): InlinedData {
  const listed = [...contents].map(([path, content]) => ({ path, bytes: content.length }));
  const packed: { [path: string]: string } = {};
  for (const [path, content] of contents)
    packed[`${entry.id}/${path}`] = gzipSync(content).toString("base64");
  return {
    index: { zabcheck: "", folder: "", entries: [entry] },
    listings: { [entry.id]: { entry, inner: [], files: listed } },
    files: packed,
  };
}
