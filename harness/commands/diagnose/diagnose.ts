import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import type { Command } from "commander";
import {
  FaultPeriods,
  type Diagnosis,
  isUntested,
  outcomeOf,
  readHistory,
  worst,
  diagnose,
} from "../../../checkers/index.ts";
import { omitUndefined } from "../../../checkers/support/collections.ts";
import { InputError } from "../../../model/errors.ts";
import { parseRelease, plural, releases, votingGroupsIn } from "../../../model/index.ts";
import { findRun, isRun, runFiles, type RunManifest, readRunManifest } from "../../../results/index.ts";
import { causeEvidenceIn } from "../../run/analysis/evidence.ts";
import { causesOfFaults } from "../../run/analysis/server-logs.ts";
import { damagedOnPurpose } from "../../run/analysis/analyze-disks.ts";
import { compilePatterns, readLogPatterns } from "../../run/analysis/log-patterns.ts";
import { tryCleanup } from "../../io/terminal/cleanup.ts";
import { exitWith, parseDurationMs, resultsOption, oneOf } from "../../io/terminal/command-line.ts";
import { GivenOptions } from "../../io/terminal/given-options.ts";
import { decidingOutcomes, knownDefectsOption, type KnownDefects } from "../../io/terminal/known-defects.ts";
import { OutputOption } from "../../io/terminal/output-option.ts";
import { type Progress, makeProgress } from "../../io/terminal/progress.ts";
import { addVerbosity, fileLine, printSummary, type Verbosity } from "../../io/terminal/summary.ts";
import { printVerdictsAsJson } from "../../io/terminal/verdicts.ts";
import { writeOutput } from "../../../results/store/index.ts";
import { type GivenFiles, gather } from "./given-files.ts";
import { restoreCopies } from "./restore.ts";
import { type ConnectFlags, askServers, timeoutDefaultMs } from "./running-servers.ts";
import { type StopAnswer, answerAbout, parseServerToStop } from "./stop-answer.ts";
import { briefDiagnosisLines, diagnosisLines } from "./text.ts";

interface DiagnoseFlags extends Verbosity, ConnectFlags {
  readonly connect?: string;
  readonly stop?: string;
  readonly history?: string;
  readonly release?: string;
  readonly timeline?: boolean;
  readonly restore?: boolean;
  readonly report?: string;
  readonly voters?: readonly string[];
  readonly equalVotes?: boolean;
  readonly serverLog?: readonly string[];
  readonly logPatterns?: string;
  readonly knownDefects?: KnownDefects;
  readonly results: string;
  readonly json?: boolean;
}

const helpText = `
Pass the disks of all servers of the ensemble. One of several cannot be compared with others: the result is \`unknown\`.
zabcheck never changes the files, and only reads from running servers. See docs/diagnose.md.

Your patterns take precedence over the built-in ones. Each is a regular expression. It matches a line, or an exception
joined with the methods of its stack.
Its verdict is violated, unknown, known-defect (with an "issue") or holds, which ignores the line:
  [{ "pattern": "Too many connections", "verdict": "violated", "summary": "A client leaks connections." },
   { "pattern": "fsync-ing the write ahead log", "verdict": "holds" }]

Examples:
  zabcheck diagnose zk1 zk2 zk3
  zabcheck diagnose zk1.tar.gz zk2.tar.gz zk3.tar.gz --release 3.8.4
  kubectl logs zk-0 | zabcheck diagnose -
  zabcheck diagnose --connect zk1:2181,zk2:2181,zk3:2181 --stop zk2
  zabcheck diagnose latest
  zabcheck diagnose zk1 zk2 zk3 --server-log zookeeper-1.log zookeeper-2.log zookeeper-3.log`;

/** `zabcheck diagnose DIR...`: checks an ensemble by its servers' files, or by their responses. */
export function defineDiagnose(command: Command): void {
  command
    .argument(
      "[path...]",
      "data directories, logs, and saved responses to srvr, mntr or conf: as files, folders or tar archives; - for an excerpt on standard input; or a run: latest",
    )
    .option(
      "--connect <servers>",
      "ask running servers instead: zk1:2181,zk2:2181, or admin servers such as http://zk1:8080",
    )
    .option("--credentials <file>", "with --connect: TLS keys, as JSON (docs/connect.md)")
    .option(
      "--timeout <duration>",
      `with --connect: how long to wait for a server (default: ${timeoutDefaultMs}ms)`,
      parseDurationMs,
    )
    .option(
      "--stop <server>",
      "a name or a myid: exit with 0 if that server can be stopped without losing the quorum, 1 if not, 2 if unknown",
      parseServerToStop,
    )
    .option("--equal-votes", "state that each voter has one vote, where no response to conf shows it")
    .option(
      "--release <version>",
      "the release that the servers will run (default: the last one in their logs, or the newest)",
      parseReleaseOption,
    )
    .option("--restore", "let a real server of that release restore a copy of every snapshot (needs Docker)")
    .option("--timeline", "like --verbose, with every event of the logs")
    .addOption(
      new OutputOption(
        "--report",
        "report",
        "write an HTML page with the timeline and the znodes at any zxid",
      ),
    )
    .option("--history <file>", "a history of the clients; every acknowledged write must be on a quorum")
    .option(
      "--voters <list>",
      "the voting servers, such as s1,s2,s3 (default: from the configuration on the disks)",
      (text: string) => text.split(",").filter((name) => name !== ""),
    )
    .option(
      "--server-log <file...>",
      "the servers' console output or zookeeper.log (default: the files *.log and *.out in the directories)",
    )
    .option("--log-patterns <file>", "additional patterns for those files, as JSON (see below)")
    .addOption(knownDefectsOption())
    .addOption(resultsOption())
    .option("--json", "print one JSON object");
  addVerbosity(command).addHelpText("after", helpText).action(diagnoseCommand);
}

/** Accepts any version number. For other text, the error suggests the known releases. */
function parseReleaseOption(text: string): string {
  return parseRelease(text) === undefined ? oneOf("release", releases)(text) : text;
}

async function diagnoseCommand(
  paths: readonly string[],
  parsedFlags: DiagnoseFlags,
  command: Command,
): Promise<void> {
  const givenOptions = new GivenOptions(command);
  if (parsedFlags.quiet === true) givenOptions.refuse(["--timeline"], "--quiet");
  if (parsedFlags.connect === undefined)
    givenOptions.refuse(["--credentials", "--timeout"], "files", "add --connect");
  else givenOptions.refuse(["--server-log", "--release"], "--connect");
  if ((parsedFlags.connect === undefined) === (paths.length === 0))
    throw new InputError(
      paths.length === 0 ? "no files and no servers were given" : "--connect and files exclude each other",
      "give the servers' files, or --connect with their addresses",
    );

  const { inputs, flags } = expandRun(paths, parsedFlags);
  const manifest = manifestOfRun(inputs);
  if (manifest?.cluster.kind === "embedded")
    throw new InputError(
      `${paths[0]}: the servers of this run were simulated, so they left no snapshots or logs to diagnose`,
      "use zabcheck check on the run, or repeat it with --cluster docker",
    );

  const progress = await makeProgress(flags);
  const scratch = mkdtempSync(join(tmpdir(), "zabcheck-diagnose-"));
  try {
    const { diagnosis, files } = await diagnoseFiles(inputs, flags, {
      givenOptions,
      manifest,
      scratch,
      progress,
    });
    const outcomes = diagnosis.checks.filter((check) => !isUntested(check)).map(({ verdict }) => verdict);
    progress.done();
    const stop = flags.stop === undefined ? undefined : answerAbout(flags.stop, diagnosis);
    printDiagnosis(diagnosis, files, flags, stop);
    if (flags.report !== undefined) {
      const { diagnosisPage } = await import("./page.ts");
      writeOutput(
        flags.report,
        "report",
        diagnosisPage(diagnosis, files.servers, flags.connect ?? paths.join(" ")),
      );
    }
    exitWith(stop?.outcome ?? worst(decidingOutcomes(outcomes, flags.knownDefects)));
  } finally {
    progress.done();
    await tryCleanup(() => rmSync(scratch, { recursive: true, force: true }), progress.note);
  }
}

/** If the only path names a run, it stands for the files of the run's servers, and for its history. */
function expandRun(
  paths: readonly string[],
  flags: DiagnoseFlags,
): { readonly inputs: readonly string[]; readonly flags: DiagnoseFlags } {
  const onlyPath = paths.length === 1 ? paths[0] : undefined;
  if (onlyPath === undefined || !isRun(onlyPath, flags.results)) return { inputs: paths, flags };

  const run = findRun(onlyPath, flags.results);
  const history = flags.history ?? join(run, runFiles.history);
  return { inputs: [join(run, runFiles.servers)], flags: { ...flags, history } };
}

interface DiagnosisContext {
  readonly givenOptions: GivenOptions;
  readonly manifest: RunManifest | undefined;
  /** A temporary folder, which is deleted when the command ends. */
  readonly scratch: string;
  readonly progress: Progress;
}

async function diagnoseFiles(
  inputs: readonly string[],
  flags: DiagnoseFlags,
  { givenOptions, manifest, scratch, progress }: DiagnosisContext,
): Promise<{ readonly diagnosis: Diagnosis; readonly files: GivenFiles }> {
  const patterns = flags.logPatterns === undefined ? [] : compilePatterns(readLogPatterns(flags.logPatterns));
  const history = flags.history === undefined ? undefined : (await readHistory(flags.history)).events;
  const injectedFaults = new FaultPeriods(history ?? []).count;
  const causes = causesOfFaults(history ?? []);
  const files =
    flags.connect !== undefined
      ? await responsesOf(flags.connect, flags)
      : await gather([...inputs, ...(flags.serverLog ?? [])], {
          scratch,
          progress,
          patterns,
          explains: (cause) => causes.has(cause),
          // Logs and history are not aligned here, so any line of a run may have come during a fault.
          isQuiet: manifest !== undefined || injectedFaults > 0 ? () => false : undefined,
        });
  refuseUnused(files, flags, givenOptions);

  const restores =
    flags.restore === true ? await restoreCopies(files.servers, flags.release, scratch, progress) : undefined;

  progress.phase("comparing the servers");
  const voters = flags.voters ?? manifest?.cluster.voters;
  const damaged = history && damagedOnPurpose(history);
  const diagnosis = diagnose(files.servers, {
    ...omitUndefined({ history, damaged, voters }),
    votingGroups: flags.voters === undefined ? votingGroupsIn(history ?? []) : undefined,
    hasEqualVotes: flags.equalVotes,
    release: flags.release,
    measuresTree: Boolean(flags.verbose ?? flags.timeline ?? flags.json ?? flags.report),
    restores,
    clients: files.clients,
    injectedFaults,
    run: manifest && { ...causeEvidenceIn(manifest), events: history },
    unread: files.unread
      .filter(({ couldMatter }) => couldMatter)
      .map(({ file, reason }) => `${file} was not read: ${reason}`),
  });
  return { diagnosis, files };
}

async function responsesOf(addresses: string, flags: ConnectFlags): Promise<GivenFiles> {
  const servers = await askServers(addresses, flags);
  return { servers, files: new Map(), clients: [], unread: [] };
}

/** Throws InputError for an option that does not fit the given files. */
function refuseUnused(files: GivenFiles, flags: DiagnoseFlags, givenOptions: GivenOptions): void {
  if (files.servers.every(({ disk }) => disk === undefined))
    givenOptions.refuse(["--history", "--restore"], "servers without disks", "add their data directories");
  if (files.servers.every(({ log }) => log === undefined))
    givenOptions.refuse(["--log-patterns"], "servers without logs", "add them with --server-log");
  if (files.servers.every(({ status }) => status === undefined))
    givenOptions.refuse(["--equal-votes"], "servers without responses", "add them, or use --connect");
  const servers = files.servers.map(({ name }) => name);
  const unknown = flags.voters?.find((name) => !servers.includes(name));
  if (unknown !== undefined)
    throw new InputError(
      `--voters ${unknown}: no server has this name`,
      `the servers are ${servers.join(", ")}`,
    );
}

function printDiagnosis(
  diagnosis: Diagnosis,
  files: GivenFiles,
  flags: DiagnoseFlags,
  stop: StopAnswer | undefined,
): void {
  const verdict = stop?.outcome ?? outcomeOf(diagnosis.checks);
  const servers = files.servers.map(({ name }) => name);
  if (flags.json === true) {
    const filesOfServers = Object.fromEntries(files.files);
    return printVerdictsAsJson({ verdict, ...diagnosis, servers, filesOfServers, unread: files.unread });
  }
  const verbose = flags.verbose === true || flags.timeline === true;
  const page = flags.report === undefined ? ", or --report FILE for a page" : "";
  const hint = `next:   add --verbose for the timeline and the znodes that differ${page}`;
  const undecided = " prove no violation, but the checks marked unknown need a look";
  const summary = {
    brief: () => briefDiagnosisLines(diagnosis, files),
    full: () => diagnosisLines(diagnosis, files, flags.timeline === true),
    outcome: verdict,
    about:
      stop?.sentence ??
      `the ${flags.connect === undefined ? "files" : "responses"} of ${plural(servers.length, "server")}${verdict === "unknown" ? undecided : ""}`,
    next: [
      ...(flags.report === undefined ? [] : [fileLine("report", flags.report)]),
      ...(verbose || flags.connect !== undefined ? [] : [hint]),
    ],
  };
  printSummary(summary, { ...flags, verbose });
}

/** Undefined unless one of the directories is a run's folder of servers, or lies directly in it. */
function manifestOfRun(directories: readonly string[]): RunManifest | undefined {
  const candidates = directories.flatMap((path) => [resolve(path), dirname(resolve(path))]);
  const serversFolder = candidates.find(isServersFolderOfRun);
  return serversFolder === undefined ? undefined : readRunManifest(dirname(serversFolder));
}

function isServersFolderOfRun(path: string): boolean {
  return basename(path) === runFiles.servers && existsSync(join(dirname(path), runFiles.manifest));
}
