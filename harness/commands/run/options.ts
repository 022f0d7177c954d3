import { InvalidArgumentError, Option, type Command } from "commander";
import {
  integerBetween,
  oneOf,
  optionWithDefault,
  parseDurationMs,
  parseSeed,
  resultsOption,
} from "../../terminal/command-line.ts";
import { knownDefectsOption } from "../../terminal/known-defects.ts";
import { workloadSummaries } from "../../workloads/names.ts";
import type { RunFlags } from "./flags.ts";

/** `zabcheck run`: runs a workload against an ensemble under faults. */
export function addRun(program: Command): void {
  withClusterOptions(
    program
      .command("run")
      .description("run a workload against an ensemble under faults, and check the history")
      .argument("<workload>", "one of those below, or a schedule (FILE.json) for the workload register"),
  )
    .option(
      "--faults <list>",
      "comma-separated faults (see zabcheck faults), all, aimed (at moments of the protocol), or none",
      "none",
    )
    .option(
      "--schedule <file>",
      "take the faults and steps of this schedule, or of this manifest, instead (docs/schedules.md)",
    )
    .option("--print-schedule", "print the schedule and do not run it")
    .addOption(
      optionWithDefault(
        "--time <duration>",
        "duration of the workload, such as 30s or 5m",
        parseDurationMs,
        "60s",
      ),
    )
    .option("--seed <number>", "seed of all random choices (default: a random one, printed)", parseSeed)
    .option(
      "--clients <number>",
      "number of clients; programs and other systems have 3 by default",
      integerBetween(1, 1000),
      10,
    )
    .option(
      "--rate <number>",
      "operations per second of all clients together, 0 for as many as possible (default: 1000 embedded, 2000 docker, 100 connect)",
      integerBetween(0, 1_000_000),
    )
    .addOption(
      optionWithDefault(
        "--session-timeout <duration>",
        "session timeout that clients request",
        parseDurationMs,
        "2s",
      ),
    )
    .option(
      "--system <name>",
      "test a system other than ZooKeeper: etcd, redis, consul or eureka (docs/systems.md)",
    )
    .option(
      "--subject <command>",
      "clients are copies of this program, such as 'python my_election.py' (docs/programs.md)",
    )
    .option("--subject-image <name>", "run the copies in containers of this image, not as processes")
    .option(
      "--connect <servers>",
      "use an ensemble that is already running, such as zk1:2181,zk2:2181 (docs/connect.md)",
    )
    .option("--credentials <file>", "connect: a password and TLS keys, as JSON (docs/connect.md)")
    .option("--fault-command <command>", "connect: a command of yours that breaks something, and repairs it")
    .option("--yes", "connect: do not ask before using an ensemble on other machines")
    .option("-o, --option <name=value>", "an option of the workload; may be repeated", collectOption)
    .addOption(
      new Option("--defect <name>", "seed this defect into the embedded ensemble, for the checkers to find"),
    )
    .option(
      "--log-patterns <file>",
      "docker: additional patterns for the servers' logs, as JSON (see zabcheck check-logs --help)",
    )
    .option("--no-messages", "docker: do not record and judge the messages between the servers")
    .option("--disk-events", "docker: record each transaction, sync and epoch that a server writes (slower)")
    .addOption(knownDefectsOption())
    .addOption(resultsOption())
    .option("--json", "print one JSON object")
    .addOption(
      new Option(
        "--upgrade-to <version>",
        "docker: the release that the 'upgrade' fault installs (default: from 3.8.6 to 3.9.5)",
      ),
    )
    .addHelpText(
      "after",
      `
Workloads:
${workloadLines()}

Examples:
  zabcheck run register --faults partition,kill,pause --time 60s --seed 7
  zabcheck run register --servers 5 --observers 2 --faults all
  zabcheck run leader-election --cluster docker --release 3.8.6,3.9.5 --faults disk-full,power-cut
  zabcheck run register --defect commit-without-quorum --faults partition
  zabcheck run leader-election --subject 'python my_election.py' --faults partition,freeze-client`,
    )
    .action(
      async (
        workload: string,
        flags: Omit<RunFlags, "option"> & Partial<Pick<RunFlags, "option">>,
        command: Command,
      ) => {
        const { runCommand } = await import("./run-command.ts");
        const isSchedule = workload.endsWith(".json");
        await runCommand(isSchedule ? "register" : workload, {
          ...flags,
          ...(isSchedule ? { schedule: workload } : {}),
          ...defaultsOfPrograms(command),
          ...flagsOfConnection(flags),
          ...(flags.system === undefined ? {} : { cluster: "docker" }),
          option: flags.option ?? {},
        });
      },
    );
}

/** Each copy of a program needs memory, so there are fewer. */
function defaultsOfPrograms(command: Command): Partial<Pick<RunFlags, "clients">> {
  const isDefault = command.getOptionValueSource("clients") === "default";
  const { subject, system } = command.opts<Pick<RunFlags, "subject" | "system">>();
  return (subject ?? system) === undefined || !isDefault ? {} : { clients: 3 };
}

/** The settings implied by servers that are already running. */
function flagsOfConnection({
  connect,
  faults,
  faultCommand,
}: Pick<RunFlags, "connect" | "faults" | "faultCommand">): Partial<RunFlags> {
  if (connect === undefined) return {};
  const isFaulty = faultCommand !== undefined && faults === "none";
  return {
    cluster: "connected",
    servers: connect.split(",").length,
    faults: isFaulty ? "command" : faults,
  };
}

function workloadLines(): string {
  const entries = Object.entries(workloadSummaries);
  const width = Math.max(...entries.map(([name]) => name.length));
  return entries.map(([name, summary]) => `  ${name.padEnd(width)}  ${summary}`).join("\n");
}

/** The options of every command that starts a cluster. */
export function withClusterOptions(command: Command): Command {
  return command
    .option("--cluster <kind>", "embedded or docker", oneOf("cluster", ["embedded", "docker"]), "embedded")
    .option("--servers <number>", "number of servers with a vote", integerBetween(1, 9), 3)
    .option("--observers <number>", "number of observers", integerBetween(0, 9), 0)
    .option(
      "--release <version>",
      "docker: the ZooKeeper release; a list makes a mixed ensemble: with 3.8.6,3.9.5 server-1 runs 3.8.6, server-2 3.9.5, and so on (default: 3.9.5)",
    )
    .option("--image <name>", "docker: an image with the official image's contract, instead of a release")
    .option(
      "--publish <port>",
      "docker: publish client ports starting with this one, if containers' addresses cannot be reached",
      integerBetween(1, 65_535),
    );
}

function collectOption(
  text: string,
  before: { readonly [name: string]: string } = {},
): { readonly [name: string]: string } {
  const at = text.indexOf("=");
  if (at < 1) throw new InvalidArgumentError("expected name=value");
  return { ...before, [text.slice(0, at)]: text.slice(at + 1) };
}
