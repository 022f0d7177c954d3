import { appendFileSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { Command, Option } from "commander";
import { build, compareFolder } from "./builds.ts";
import { type InputFlags, type Invocation, groups } from "./inputs.ts";
import { execute, firstDifference } from "./results.ts";

interface CompareFlags extends InputFlags {
  readonly group?: readonly string[];
  readonly match?: string;
  readonly outcomes?: true;
}

const program = new Command("npm run test:compare --")
  .argument("<base>", "a commit")
  .argument("[other]", "another commit (default: the working tree)")
  .addOption(new Option("--group <name...>", "only these groups of inputs").choices(Object.keys(groups)))
  .option("--extra <path...>", "more inputs: runs, captures, folders of these or of disks, cases.tsv", [])
  .option("--match <pattern>", "only the commands that match this regular expression")
  .option("--outcomes", "list only changed outcomes; changed details are still counted")
  .option("--seed <number>", "the seed of scripts, workloads and schedules", "1")
  .option("--scripts <number>", "how many random scripts", Number, 1000)
  .option("--depth <number>", "how deep the models are explored", Number, 14)
  .parse();
const flags = program.opts<CompareFlags>();

console.log(`seed ${flags.seed}`);
const baseRoot = build(program.args[0]);
const otherRoot = build(program.args[1]);
const chosen = new Set(flags.group ?? Object.keys(groups));
if (flags.extra.length > 0) chosen.add("extra");
const summaries = [...chosen].map(compareGroup);
console.log(`\n${summaries.join("\n")}\nInputs and differences.jsonl are in dist-compare/GROUP.`);

/** Prints each difference, and returns the group's summary. */
function compareGroup(group: string): string {
  const folder = join(compareFolder, group);
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder);
  const invocations = groups[group]!(folder, flags)
    .map((each): Invocation => (typeof each === "string" ? { command: each, cwd: folder } : each))
    .filter(({ command }) => new RegExp(flags.match ?? "").test(command));
  console.log(`${group}: ${invocations.length} commands`);

  const counts = { compared: 0, outcomes: 0, details: 0 };
  // Equal outcomes are counted too. That shows it if both builds merely refuse the inputs.
  const transitions = new Map<string, number>();
  for (const invocation of invocations) {
    const baseResults = execute(invocation, baseRoot);
    const otherResults = execute(invocation, otherRoot);
    for (const name of new Set([...baseResults.keys(), ...otherResults.keys()])) {
      const base = baseResults.get(name) ?? { outcome: "absent" };
      const other = otherResults.get(name) ?? { outcome: "absent" };
      const isSameOutcome = base.outcome === other.outcome;
      const transition = isSameOutcome ? base.outcome : `${base.outcome} -> ${other.outcome}`;
      transitions.set(transition, (transitions.get(transition) ?? 0) + 1);
      counts.compared++;

      const difference = firstDifference(base, other);
      if (difference === undefined) continue;
      counts[isSameOutcome ? "details" : "outcomes"]++;
      process.exitCode = 1;
      appendFileSync(join(folder, "differences.jsonl"), `${JSON.stringify({ name, base, other })}\n`);
      if (!isSameOutcome) console.log(`  OUTCOME ${name}: ${transition}`);
      else if (!flags.outcomes) console.log(`  detail  ${name}: ${difference}`);
    }
  }
  return [
    `${group}: ${counts.compared} compared, ${counts.outcomes} changed outcomes, ${counts.details} changed details`,
    ...[...transitions].sort().map(([transition, count]) => `${String(count).padStart(8)}  ${transition}`),
  ].join("\n");
}
