import { Command, InvalidArgumentError, Option } from "commander";
import { InputError, type ModelDefinition } from "../../../model/index.ts";
import {
  integerBetween,
  parseDurationMs,
  parseSeed,
  parseSizeBytes,
  resultsOption,
} from "../../io/terminal/command-line.ts";
import { GivenOptions } from "../../io/terminal/given-options.ts";
import { hintOfNames } from "../../io/terminal/names.ts";
import { isModule } from "../../../model/command-words.ts";
import { OutputOption } from "../../io/terminal/output-option.ts";
import { addShortHelp } from "../../io/terminal/short-help.ts";
import { addVerbosity, type Verbosity, wrap } from "../../io/terminal/summary.ts";
import { throwsWrongUsage } from "../../io/terminal/wrong-usage.ts";
import { addParameters } from "./parameter-options.ts";

/** The options of `zabcheck explore NAME`, other than the model's parameters. */
export interface Flags extends Verbosity {
  readonly variant?: string;
  readonly defect?: string;
  readonly symmetry?: boolean;
  readonly view?: boolean;
  readonly deadlock?: boolean;
  readonly audit?: "sample" | "all";
  readonly processors: number;
  readonly memory?: number;
  readonly time?: number;
  readonly checkpoint?: string;
  readonly resume?: string;
  readonly spill?: string;
  readonly simulate?: boolean;
  readonly depth?: number;
  readonly seed: number;
  readonly walks?: number;
  readonly recoverability?: boolean;
  readonly liveness?: boolean;
  readonly trace?: string;
  readonly history?: string;
  readonly changes?: boolean;
  readonly property?: readonly string[];
  readonly continue?: boolean;
  readonly show?: string;
  readonly hide?: readonly string[];
  readonly watch?: readonly string[];
  readonly dot?: string;
  readonly results: string;
  readonly keep: boolean;
  readonly json?: boolean;
  readonly [parameter: string]: unknown;
}

/** The options of `zabcheck explore NAME`: the model's parameters and how to explore. Throws InputError. */
export function commandFor(name: string, definition: ModelDefinition): Command {
  const command = throwsWrongUsage(new Command(`zabcheck explore ${name}`), `explore ${name}`);
  command.description(definition.summary);
  addParameters(command, definition);
  // At this point, the command's only options are the model's parameters.
  const parameters = command.options.flatMap(({ long }) => long ?? []);
  const variants = (): string => variantsHelp(definition);
  try {
    addModelOptions(command, definition);
    addSearchOptions(command);
    addOutputOptions(command);
    addVerbosity(command);
    return addShortHelp(command, {
      common: [...parameters, ...commonFlags],
      short: variants,
      full: variants,
    });
  } catch (error) {
    // Commander throws a plain Error if an option is defined twice.
    const [, option] = /conflicting flag '(.*?)'/.exec(String(error)) ?? [];
    if (option === undefined) throw error;
    throw new InputError(
      `the model ${definition.name} has a parameter whose option would be ${option}, which is taken`,
      "rename the parameter",
      error,
    );
  }
}

const commonFlags = ["--variant", "--defect", "--property", "--time", "--simulate", "--trace"];

/** What each variant changes, and what comes of it. */
function variantsHelp({ variants = {} }: ModelDefinition): string {
  const width = Math.max(0, ...Object.keys(variants).map((name) => name.length));
  const lines = Object.entries(variants).flatMap(([name, { summary, holds, property, source }]) => {
    const result = holds ? "holds" : `breaks ${property ?? "a property"}`;
    return wrap(
      `  ${name.padEnd(width)}  `,
      `${summary ?? ""} (${result}${source === undefined ? "" : `; ${source}`})`,
    );
  });
  return lines.length === 0 ? "" : ["", "Variants:", ...lines].join("\n");
}

/**
 * Throws InputError for an option that this kind of exploration would ignore. The command must have parsed
 * its arguments.
 */
export function refuseIgnored(command: Command): void {
  const given = new GivenOptions(command);
  const { simulate, show, history } = command.opts<Flags>();
  if (simulate === true) {
    given.refuse(["--spill", "--liveness", "--recoverability"], "random walks");
  } else {
    // If nothing is broken, --history may write a random walk, which uses the seed.
    const walkOptions = history === undefined ? ["--walks", "--seed"] : ["--walks"];
    given.refuse(walkOptions, "a search of all states", "add --simulate");
  }
  if (show !== undefined) given.refuse(["--continue"], "--show");
  // A checkpoint belongs to one search, and --continue starts a new search after each violation.
  if (command.opts<Flags>().continue === true) given.refuse(["--checkpoint", "--resume"], "--continue");
}

/** True for the built-in model `zookeeper`. */
export function hasKnownDefects({ name, defects }: ModelDefinition): boolean {
  return name === "zookeeper" && defects !== undefined;
}

function variantHelp({ variants = {} }: ModelDefinition): string {
  const own = "./my-variant.ts (docs/variants.md)";
  return Object.keys(variants).length === 0
    ? `a change of yours: ${own}`
    : `one of the variants below, or your own: ${own}`;
}

function addModelOptions(command: Command, definition: ModelDefinition): void {
  const variants = Object.keys(definition.variants ?? {});
  command.optionsGroup("What to explore:");
  if (!("unreduced" in definition.parameters))
    command.option("--unreduced", "explore every single step, as this model always does");
  if (hasKnownDefects(definition))
    command.option(
      "--defect <id>",
      "show this known defect, such as 4925 (default: the release's worst, unless you give bounds)",
    );
  command
    .option("--variant <name>", variantHelp(definition), variantParser(variants))
    .option(
      "--symmetry",
      `states that differ by a permutation of symmetric identities count as one${definition.exploration?.symmetry === true ? " (default)" : ""}`,
    )
    .option("--no-symmetry", "disable symmetry reduction")
    .option(
      "--view",
      "ignore ghost variables when comparing states; a property that reads one is then unknown at best",
    )
    .option("--deadlock", "a state without successors is a violation")
    .option(
      "--recoverability",
      "check 'always possible to reach' even if there are more than a million states",
    )
    .option("--no-recoverability", "do not check it")
    .option(
      "--liveness",
      "check temporal properties (eventually, leads to) even if there are more than a million states",
    )
    .option("--no-liveness", "do not check them")
    .option("--property <names>", "check only these properties: A,B", appendNames)
    .option(
      "--continue",
      definition.defects === undefined
        ? "continue after a violation, and show a shortest counterexample for each property"
        : "continue after a violation, and show a shortest counterexample for each known defect",
    )
    .option("--show <witness>", "show a shortest path to a witness");
}

function addSearchOptions(command: Command): void {
  command
    .optionsGroup("How to explore:")
    .addOption(
      new Option(
        "--audit <states>",
        "which states to execute again in plain JavaScript, as a check of the engine and the model (default: all of your own model if that takes only seconds, else a sample)",
      ).choices(["sample", "all"]),
    )
    .option("--processors <n>", "number of threads that search", integerBetween(1, 64), 1)
    .option(
      "--memory <size>",
      "memory limit: 8g; the verdict is 'unknown' when it is reached",
      parseSizeBytes,
    )
    .option(
      "--spill <folder>",
      "continue on disk, in this folder, when the memory is full; 8 bytes per state stay in memory",
    )
    .option("--time <duration>", "time limit: 1h", parseDurationMs)
    .addOption(
      new OutputOption("--checkpoint", "checkpoint", "write checkpoints to this folder, between levels", {
        continues: "--resume",
      }),
    )
    .option("--resume <folder>", "continue from the checkpoint in this folder")
    .option(
      "--simulate",
      "weighted random walks, for defects that lie too deep for a search; see --time, --walks, --depth and --seed",
    )
    .option("--depth <n>", "levels to explore; steps of a path or walk", integerBetween(1, 1_000_000))
    .option(
      "--walks <n>",
      "how many random walks (default: 1000, or as many as fit into --time)",
      integerBetween(1, 1e9),
    )
    .option("--seed <n>", "repeats the random walks", parseSeed, 0);
}

function addOutputOptions(command: Command): void {
  command
    .optionsGroup("What to print and to write:")
    .option("--changes", "show what each step changes, even if the model describes its steps")
    .option("--hide <variables>", "leave variables out of what steps change: a,b", appendNames)
    .option(
      "--watch <expression>",
      "show its value in every state: 'now.log[s1].length'; can be repeated",
      appendValue,
    )
    .addOption(
      new OutputOption(
        "--trace",
        "trace",
        "write a counterexample to this file, and in Apalache's format next to it (.itf.json)",
        { outputsOf: traceFiles },
      ),
    )
    .addOption(
      new OutputOption(
        "--history",
        "modelHistory",
        "write what clients see in the counterexample, or else, in some models, in a random walk, for zabcheck check",
      ),
    )
    .addOption(new OutputOption("--dot", "graph", "write the graph of states to this file, for Graphviz"))
    .addOption(resultsOption("where explorations are kept"))
    .option("--no-keep", "do not keep it")
    .option("--json", "print one JSON object");
}

/** "x.json" gets our format and "x.itf.json" Apalache's. If `path` is the latter, only that one is written. */
export function traceFiles(
  path: string,
): readonly { readonly path: string; readonly kind: "trace" | "itf" }[] {
  const itf = { path: path.replace(/(\.itf)?(\.json)?$/, ".itf.json"), kind: "itf" } as const;
  return itf.path === path ? [itf] : [{ path, kind: "trace" }, itf];
}

function appendValue(text: string, before: readonly string[] = []): readonly string[] {
  return [...before, text];
}

function appendNames(text: string, before: readonly string[] = []): readonly string[] {
  return [...before, ...text.split(",").map((name) => name.trim())];
}

function variantParser(variants: readonly string[]): (text: string) => string {
  return (text) => {
    if (!variants.includes(text) && !isModule(text))
      throw new InvalidArgumentError(
        `unknown variant '${text}'; ${hintOfNames(text, variants)}; or a file: ./my-variant.ts`,
      );
    return text;
  };
}
