import { Command } from "commander";
import { InputError } from "../model/errors.ts";
import { learnSecrets } from "../model/secrets.ts";
import { hintOfNames } from "./io/terminal/names.ts";
import { refuseHarmfulOutputs } from "./io/terminal/output-option.ts";
import { exitCodeOfCommand } from "./io/terminal/run-command.ts";
import { version } from "./io/terminal/version.ts";
import { throwsWrongUsage } from "./io/terminal/wrong-usage.ts";

/** Adds a command's arguments, options and action. `isHelp` says that only its help will be shown. */
type Define = (command: Command, isHelp: boolean) => void | Promise<void>;

interface Row {
  readonly name: string;
  /** The command's line in `--help`. */
  readonly summary: string;
  readonly load: () => Promise<Define>;
}

/**
 * The commands by purpose, as `--help` lists them. Only the one that was called is loaded, so that it starts
 * at once.
 */
const commands: { readonly [heading: string]: readonly Row[] } = {
  "Start here:": [
    {
      name: "demo",
      summary: "explore a model, break an ensemble, and check every history",
      load: async () => (await import("./commands/demo.ts")).defineDemo,
    },
  ],
  "Test servers and programs under faults:": [
    {
      name: "run",
      summary: "run a workload against an ensemble under faults, and check it",
      load: async () => (await import("./commands/run/run.ts")).defineRun,
    },
    {
      name: "nightly",
      summary: "run a plan of runs and explorations, and write a summary",
      load: async () => (await import("./commands/nightly/nightly.ts")).defineNightly,
    },
    {
      name: "worker",
      summary: "take the jobs of plans from a queue, on any number of hosts",
      load: async () => (await import("./commands/nightly/worker.ts")).defineWorker,
    },
    {
      name: "embedded",
      summary: "serve a simulated ensemble to the tests of an application",
      load: async () => (await import("./commands/embedded/embedded.ts")).defineEmbedded,
    },
  ],
  "Check what you already have:": [
    {
      name: "check",
      summary: "check a stored run, or histories from anywhere",
      load: async () => (await import("./commands/check/options.ts")).defineCheck,
    },
    {
      name: "diagnose",
      summary: "say what is wrong with an ensemble, from its disks and logs",
      load: async () => (await import("./commands/diagnose/diagnose.ts")).defineDiagnose,
    },
  ],
  "Study models and known defects:": [
    {
      name: "explore",
      summary: "explore every state of a model; without one, list the models",
      load: async () => (await import("./commands/explore/options.ts")).defineExplore,
    },
    {
      name: "defects",
      summary: "list the known defects of a ZooKeeper release",
      load: async () => (await import("./commands/defects.ts")).defineDefects,
    },
    {
      name: "reproduce",
      summary: "show a known defect on unmodified servers",
      load: async () => (await import("./commands/reproduce.ts")).defineReproduce,
    },
  ],
  "Understand a failure:": [
    {
      name: "replay",
      summary: "repeat a run, a counterexample, or shrunk episodes, and compare",
      load: async () => (await import("./commands/replay/replay.ts")).defineReplay,
    },
    {
      name: "shrink",
      summary: "look for a shorter run that still fails",
      load: async () => (await import("./commands/shrink.ts")).defineShrink,
    },
    {
      name: "serve",
      summary: "show the results in the browser, or write a run's report",
      load: async () => (await import("./commands/serve.ts")).defineServe,
    },
  ],
  "Maintain this machine:": [
    {
      name: "faults",
      summary: "list the faults, and test which of them work on this machine",
      load: async () => (await import("./commands/faults.ts")).defineFaults,
    },
    {
      name: "docker",
      summary: "build a server image, or remove leftover containers",
      load: async () => (await import("./commands/docker/docker.ts")).defineDocker,
    },
  ],
};

const names = Object.values(commands).flatMap((rows) => rows.map(({ name }) => name));

/** Runs the command line and resolves to the exit code. */
export function main(argv: readonly string[]): Promise<number> {
  learnSecrets([argv, process.env["DOCKER_HOST"]]);
  return exitCodeOfCommand(() => run(argv));
}

async function run(argv: readonly string[]): Promise<void> {
  const [first, ...rest] = argv;
  if (first === "help") return run([...rest, "--help"]);
  if (first === undefined) return (await makeProgram([])).outputHelp();
  if (!first.startsWith("-") && !names.includes(first))
    throw new InputError(`unknown command '${first}'`, hintOfNames(first, names));
  if (["--version", "-V"].includes(first) && rest.length > 0)
    throw new InputError(`${first} takes no arguments`, "a release of ZooKeeper is chosen with --release");
  const isHelp = ["-h", "--help", "--help-all"].some((flag) => rest.includes(flag));
  await (await makeProgram([first], isHelp)).parseAsync(argv, { from: "user" });
}

/** The command line. The commands that are not `loaded` have only their name and summary. */
export async function makeProgram(
  loaded: readonly string[] = names,
  isHelp: boolean = true,
): Promise<Command> {
  const program = new Command("zabcheck")
    .description("Checks that ZooKeeper and its protocol ZAB keep their guarantees.")
    .version(version(), "-V, --version")
    // Otherwise `run --version 3.8.4` would print our own version, and exit with 0.
    .enablePositionalOptions()
    .helpCommand(false)
    .hook("preAction", (_, command) => refuseHarmfulOutputs(command))
    .addHelpText(
      "after",
      `
The options of a command: zabcheck COMMAND --help

Exit codes: 0 all hold, 1 violated, 2 unknown, 3 a known defect of the servers,
64 wrong usage or unreadable input, 70 internal error or no cluster.`,
    );
  for (const [heading, rows] of Object.entries(commands)) {
    for (const { name, summary, load } of rows) {
      const command = throwsWrongUsage(program.command(name).description(summary).helpGroup(heading));
      if (!loaded.includes(name)) continue;
      const define = await load();
      await define(command, isHelp);
    }
  }
  return throwsWrongUsage(program);
}
