import { type Command, InvalidArgumentError } from "commander";
import type { Format } from "../../../checkers/index.ts";
import {
  resultsOption,
  oneOf,
  optionWithDefault,
  parseDurationMs,
  parseSizeBytes,
  parseZnodePath,
} from "../../io/terminal/command-line.ts";
import { GivenOptions } from "../../io/terminal/given-options.ts";
import { knownDefectsOption } from "../../io/terminal/known-defects.ts";
import { OutputOption } from "../../io/terminal/output-option.ts";
import { addShortHelp } from "../../io/terminal/short-help.ts";
import { addVerbosity } from "../../io/terminal/summary.ts";
import { workloadNames } from "../../workloads/index.ts";
import type { CheckFlags } from "./flags.ts";
import { historyTypes } from "./history-types.ts";
import { type ReadingFlags, addReadingOptions, statedIn } from "./reading.ts";

const formats: readonly (Format | "auto" | "pcap")[] = [
  "auto",
  "zabcheck",
  "jepsen-edn",
  "jepsen-json",
  "jepsen-log",
  "etcd-report",
  "pcap",
];

/** `zabcheck check FILE...`: checks recorded histories. */
export function defineCheck(command: Command): void {
  command.argument(
    "<file...>",
    "histories or packet captures, may be compressed with gzip, or a run: its directory, or latest; - is the standard input",
  );
  addHistoryOptions(command);
  addReadingOptions(command);
  addCaptureOptions(command);
  command
    .optionsGroup("Output:")
    .option("--save", "replace the verdicts in the run's manifest and report (a killed run gets them anyway)")
    .addOption(knownDefectsOption())
    .addOption(resultsOption())
    .option("--json", "print one JSON object")
    .addOption(
      new OutputOption(
        "--report",
        "report",
        "write an HTML report; of several histories, it draws the worst",
      ),
    );
  addVerbosity(command);
  addShortHelp(command, { common: commonFlags, short: () => shortHelp, full: () => `\n${help()}` });
  command.action(
    async (files: readonly string[], flags: Omit<CheckFlags, "given" | "reading"> & ReadingFlags) => {
      const { checkFiles } = await import("./check-command.ts");
      const { endPipes } = await import("../../../checkers/histories/readers/index.ts");
      const paths = files.map((file) => (file === "-" ? "/dev/stdin" : file));
      // The summary repeats these words when it suggests the same command with more options.
      const words = command.parent?.args ?? [];
      await checkFiles(
        paths,
        { ...flags, given: new GivenOptions(command), reading: await statedIn(flags) },
        words,
      ).finally(endPipes);
    },
  );
}

function addHistoryOptions(command: Command): void {
  command
    .optionsGroup("Histories:")
    .option(
      "--as <type>",
      "the data type of the history, such as cas-register, set or queue; --help-all lists them",
    )
    .option("--workload <module>", "for a run of your own workload: its file, which zabcheck executes")
    .option(
      "--format <format>",
      `${formats.slice(0, -1).join(", ")} or ${formats.at(-1)}`,
      oneOf("format", formats),
      "auto",
    )
    .option("--initial <value>", "the object's initial value, in JSON or EDN: 0, nil, '[1,2]'; or unknown")
    .addOption(
      optionWithDefault(
        "--time <duration>",
        "time limit of the search in each file; beyond it the verdict is unknown. If given, it also ends the reading of a capture",
        parseDurationMs,
        "5m",
      ),
    )
    .addOption(optionWithDefault("--memory <size>", "memory for the search", parseSizeBytes, "2g"))
    .option("--all-keys", "check every key, even after a violation");
}

function addCaptureOptions(command: Command): void {
  command
    .optionsGroup("Packet captures:")
    .option(
      "--logs <folder>",
      "for captures and partial histories: a server's data, whose log has the other writes; may be repeated",
      (folder: string, before: readonly string[] | undefined) => [...(before ?? []), folder],
    )
    .option(
      "--clock-error <duration>",
      "for several captures: how far their clocks differ at most, so that times count across them",
      parseDurationMs,
    )
    .option(
      "--election <path>",
      "for captures and runs of --app: check the election or lock at this znode",
      (path: string, before: string | undefined) => {
        // Commander would silently keep only the last value of a repeated option.
        if (before !== undefined)
          throw new InvalidArgumentError("expected one election; check each by itself");
        return parseZnodePath(path);
      },
    )
    .option(
      "--guards <path>",
      "only the owner of --election may write this znode and those below it; may be repeated",
      (path: string, before: readonly string[] | undefined) => [...(before ?? []), parseZnodePath(path)],
    )
    .option(
      "--servers <list>",
      "for captures: the servers of one ensemble, as 10.0.0.1:2181,10.0.0.2:2181",
      parseServers,
    )
    .option(
      "--window <events>",
      "for captures: how many events are checked together (default: as many as fit into memory)",
      parseWindow,
    )
    .addOption(new OutputOption("--history", "captureHistory", "write the history that captures show"))
    .option("--keep-data", "do not replace the data of captured znodes by hashes")
    .option("--hash-paths", "also replace the names of captured znodes by hashes");
}

const commonFlags = ["--as", "--initial", "--logs", "--election", "--report", "--json", "--verbose"];

const shortHelp = `
Examples:
  zabcheck check latest
  zabcheck check store/etcd/latest --as cas-register
  zabcheck check zk1.pcap zk2.pcap zk3.pcap --logs zk1-data`;

/** An IPv4 address, or an IPv6 address with all eight groups, and a port. */
const addressWithPort = /^(?:(?:\d+\.){3}\d+|\[(?:[\da-f]+:){7}[\da-f]+\]):\d+$/;

function parseServers(text: string): readonly string[] {
  const servers = text.split(",");
  if (servers.every((server) => addressWithPort.test(server))) return servers;
  throw new InvalidArgumentError(
    "expected addresses with ports, such as 10.0.0.1:2181 or [0:0:0:0:0:0:0:1]:2181",
  );
}

function parseWindow(text: string): number {
  if (/^\d+$/.test(text) && Number(text) >= 16) return Number(text);
  throw new InvalidArgumentError("expected a number of events, at least 16");
}

function help(): string {
  const types = historyTypes.map(
    ({ name, operations, example }) =>
      `  ${name.padEnd(20)}${operations}\n${example.map((line) => `      ${line}\n`).join("")}`,
  );
  return `Files: zabcheck's history.jsonl; Jepsen's history.edn, history.txt and jepsen.log; the same events in
JSON; reports of etcd's robustness tests. For a directory, such as Jepsen's store/TEST/latest, the best
history in it is read. Packet captures (pcap, pcapng) of one ensemble are checked together. See docs/captures.md.

Operations: an operation that failed never happened, as in Jepsen. One without a response may have
happened at any later time, or never.

Types for --as, each with the two events of an operation. A file of any format can contain any type.
${types.join("")}
Without --as, a run's history is checked by the checks of its workload. With --as, you can name a workload:
  ${workloadNames.join(", ")}
Given a run's directory, zabcheck checks it as the run itself did: history, disks, messages and logs.

Exit codes: 1 if any history is violated; else 64 if a file can't be read, which does not keep the others
from being checked; else 3 for a known defect, 2 if a verdict is unknown, 0 if all hold.

Examples:
  zabcheck check latest
  zabcheck check zk1.pcap zk2.pcap zk3.pcap --logs zk1-data
  tcpdump -i any -U -w - port 2181 | zabcheck check -
  zabcheck check zk*.pcap --election /app/leader --guards /app/state
  zabcheck check store/etcd/latest --as cas-register
  zabcheck check c50-bad.txt --as kv --all-keys --json`;
}
