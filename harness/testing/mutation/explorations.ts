/* The only test of a model's mutant is `zabcheck explore` with default options. */
import { spawnSync } from "node:child_process";
import type { ExplorationResult } from "../../../checkers/models/index.ts";
import { exitCodes } from "../../io/terminal/exit-codes.ts";
import type { SourceMutant } from "./mutants.ts";
import { original } from "./switch.ts";

/** The code that users change, and the models that run it. */
export const modelsByPath: ReadonlyMap<string, readonly string[]> = new Map([
  ["model/zab/protocol/", ["zab"]],
  ["model/recipes/leader-election/decisions.ts", ["leader-election"]],
  ["model/recipes/lock/decisions.ts", ["lock", "read-write-lock"]],
]);

/**
 * What the user sees. "refused": the model throws. "undecided": the verdict is `unknown`, or the search does
 * not end. "less exercised": it holds, but names more that it has not exercised than the original does.
 */
export type Fate = "violated" | "refused" | "undecided" | "less exercised" | "survived";

const processorSecondsMax = 90;

/** By model: how many properties, witnesses and actions the original leaves unexercised. */
const gapsOfOriginals = new Map<string, number>();

/** Explores the models that run a mutant, until one notices it. Throws if an original does not hold. */
export function fateOf({ id, file }: SourceMutant): Fate {
  const [, models] = [...modelsByPath].find(([path]) => file.startsWith(path))!;
  for (const model of models) {
    if (!gapsOfOriginals.has(model)) {
      const gaps = exploreMutant(model, original);
      if (typeof gaps !== "number") throw new Error(`${model} is ${gaps} without a mutant`);
      gapsOfOriginals.set(model, gaps);
    }
    const gaps = exploreMutant(model, id);
    if (typeof gaps !== "number") return gaps;
    if (gaps > gapsOfOriginals.get(model)!) return "less exercised";
  }
  return "survived";
}

/** If the model holds, returns the number of things that were not exercised. */
function exploreMutant(model: string, id: number): Fate | number {
  const command = [process.execPath, "dist-mutants/harness/cli.js", "explore", model, "--json", "--no-keep"];
  const { status, stdout } = spawnSync(
    "sh",
    ["-c", `ulimit -t ${processorSecondsMax}; exec "$@"`, "sh", ...command],
    { env: { ...process.env, ZABCHECK_MUTANT: String(id) }, encoding: "utf8", maxBuffer: 2 ** 28 },
  );
  if (status === null || status === exitCodes.unknown) return "undecided";
  if (stdout === "" || status > exitCodes.unknown) return "refused";
  if (status !== 0) return "violated";
  const { checks, witnesses, actions } = JSON.parse(stdout) as ExplorationResult & {
    checks: ExplorationResult["verdicts"];
  };
  return [
    ...checks.filter(({ vacuous }) => vacuous),
    ...witnesses.filter(({ seen }) => !seen),
    ...actions.filter(({ generated }) => generated === 0),
  ].length;
}
