import type { Command } from "commander";

/** `zabcheck defects`: what ZooKeeper's releases can lose. */
export function addDefects(program: Command): void {
  program
    .command("defects")
    .description("list what a release of ZooKeeper can lose, under which faults, and which release fixes it")
    .argument("[release]", "such as 3.9.3; by default the newest release of each line")
    .option("--json", "print one JSON object")
    .action(async (release: string | undefined, flags: { readonly json?: boolean }) => {
      const { defectsCommand } = await import("./defects-command.ts");
      defectsCommand(release, flags);
    });
}
