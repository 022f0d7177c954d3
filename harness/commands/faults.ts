import { type Command, Option } from "commander";
import { tryFamilies } from "../schedules/choose-faults.ts";
import { allFamilies } from "../schedules/faults/index.ts";
import { makeCluster } from "../run/clusters.ts";
import { parseRunSpec } from "../run/parse-spec.ts";
import { printJson, print, printNote } from "../io/terminal/command-line.ts";
import { addRunFlags, serverOptions } from "./run/flags.ts";

/** `zabcheck faults`: lists the names for `--faults`, and which of them work here. */
export function defineFaults(command: Command): void {
  const given = addRunFlags(
    command,
    serverOptions.filter((name) => name !== "cluster"),
  );
  command
    .addOption(
      new Option("--cluster <cluster>", "embedded needs no Docker")
        .choices(["docker", "embedded"])
        .default("docker"),
    )
    .option("--json", "print one JSON object")
    .action(async ({ cluster: kind, json }: { readonly cluster: string; readonly json?: boolean }) => {
      const spec = parseRunSpec("register", { ...given(), cluster: kind });
      // A run gets its second release when it needs one. For this list, any release will do.
      const cluster = await makeCluster({ ...spec, upgradeTo: spec.release?.split("+")[0] }, printNote);
      try {
        const tried = await tryFamilies(cluster, allFamilies);
        const faults = tried.map(({ family: { name, summary }, support }) => ({ name, summary, ...support }));
        if (json === true) return printJson({ cluster: cluster.version, faults });
        for (const fault of faults) {
          const support = fault.supported ? `works here: ${fault.how}` : `not here: ${fault.reason}`;
          print(`${fault.name}: ${fault.summary}\n    ${support}`);
        }
      } finally {
        await cluster.stop();
      }
    });
}
