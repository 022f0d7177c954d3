import { statSync } from "node:fs";
import { join } from "node:path";
import type { Command } from "commander";
import {
  checkTransactionLogs,
  judgeServerLogs,
  readHistory,
  withLikelyIssues,
  worst,
} from "../../../checkers/index.ts";
import { readServerDisks } from "../../../clusters/index.ts";
import { InputError } from "../../../model/errors.ts";
import { findRun, isRun, runFiles } from "../../../results/index.ts";
import { damagedOnPurpose } from "../../judge/judge-disks.ts";
import { compilePatterns, readLogPatterns } from "../../judge/log-patterns.ts";
import { exitWith, print, printJson, resultsOption } from "../../terminal/command-line.ts";
import { counted, knownDefectsOption, type KnownDefects } from "../../terminal/known-defects.ts";
import { makeProgress } from "../../terminal/progress.ts";
import { allVerdictLines } from "../../terminal/verdicts.ts";
import { diskSummary, votersOfRun } from "./disk-summary.ts";
import { readGivenServerLogs } from "./given-server-logs.ts";

interface DiagnoseFlags {
  readonly history?: string;
  readonly voters?: readonly string[];
  readonly serverLog?: readonly string[];
  readonly logPatterns?: string;
  readonly knownDefects?: KnownDefects;
  readonly results: string;
  readonly json?: boolean;
}

/** `zabcheck diagnose DIR...`: judges the disks of an ensemble's servers. */
export function defineDiagnose(command: Command): void {
  command
    .argument(
      "<dir...>",
      "one directory for each server, with its version-2 folders at any depth, one directory that contains all of them, or a run: latest",
    )
    .option("--history <file>", "a history of the clients; every acknowledged write must be on a quorum")
    .option(
      "--voters <list>",
      "the servers with a vote, such as server-1,server-2,server-3 (default: from the configuration on the disks)",
      (text: string) => text.split(",").filter((name) => name !== ""),
    )
    .option(
      "--server-log <file...>",
      "the servers' console output or zookeeper.log (default: the files *.log and *.out in the directories)",
    )
    .option("--log-patterns <file>", "additional patterns for those files, as JSON (see below)")
    .addOption(knownDefectsOption())
    .addOption(resultsOption())
    .option("--json", "print one JSON object")
    .addHelpText(
      "after",
      `
Pass the disks of all servers of the ensemble. A single server cannot be compared with others: the result is \`unknown\`.

Your patterns take precedence over the built-in ones. Each is a regular expression. It matches a line, or an exception
joined with the methods of its stack.
Its verdict is violated, unknown, known-defect (with an "issue") or holds, which ignores the line:
  [{ "pattern": "Too many connections", "verdict": "violated", "summary": "A client leaks connections." },
   { "pattern": "fsync-ing the write ahead log", "verdict": "holds" }]

Examples:
  zabcheck diagnose server-1 server-2 server-3
  zabcheck diagnose latest
  zabcheck diagnose server-1 server-2 server-3 --server-log zookeeper-1.log zookeeper-2.log zookeeper-3.log`,
    )
    .action(diagnose);
}

async function diagnose(paths: readonly string[], asked: DiagnoseFlags): Promise<void> {
  const [only = ""] = paths;
  // The directory of a run has the disks of all its servers, and its history.
  const run = paths.length === 1 && isRun(only, asked.results) ? findRun(only, asked.results) : undefined;
  const given = run === undefined ? paths : [join(run, runFiles.servers)];
  const flags = run === undefined ? asked : { history: join(run, runFiles.history), ...asked };
  const isFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() === true;
  const directories = given.filter((path) => !isFile(path));
  const serverLogs = [...(flags.serverLog ?? []), ...given.filter(isFile)];
  const progress = await makeProgress();
  try {
    const patterns =
      flags.logPatterns === undefined ? [] : compilePatterns(readLogPatterns(flags.logPatterns));
    const history = flags.history === undefined ? undefined : await readHistory(flags.history);
    let files = 0;
    const onFile = (path: string): void => {
      if (files++ === 0) progress.stage("reading the disks");
      progress.update(0, path);
    };
    const disks = readServerDisks(directories, { onFile });
    const servers = disks.map((disk) => disk.name);
    const names = servers.join(", ");
    if (disks.length !== directories.length) {
      progress.note(`${directories.join(", ")}: read as the disks of ${disks.length} servers, ${names}`);
    }
    const logs = await readGivenServerLogs(directories, serverLogs, patterns);
    const judged = judgeServerLogs(logs);
    const unknown = flags.voters?.find((name) => !servers.includes(name));
    if (unknown !== undefined) {
      throw new InputError(`--voters ${unknown}: no server has this name`, `the servers are ${names}`);
    }
    const voters = flags.voters ?? votersOfRun(directories);
    const ofDisks = checkTransactionLogs(disks, {
      ...(history === undefined
        ? {}
        : { history: history.events, damaged: damagedOnPurpose(history.events) }),
      ...(voters === undefined ? {} : { voters }),
    });
    const ofLogs = logs.length === 0 ? [] : judged.verdicts;
    const checks = withLikelyIssues([...ofDisks, ...ofLogs], judged.findings);
    const verdict = worst(checks.map((check) => check.verdict));
    const summary = diskSummary(checks);
    if (flags.json === true) {
      printJson({ verdict, summary, checks, servers });
    } else {
      print(summary);
      print(`${disks.length === 1 ? "1 server" : `${disks.length} servers`}: ${names}`);
      for (const line of allVerdictLines(checks)) print(line);
      print(`verdict: ${verdict}`);
    }
    exitWith(
      worst(
        counted(
          checks.map((check) => check.verdict),
          flags.knownDefects,
        ),
      ),
    );
  } finally {
    progress.done();
  }
}
