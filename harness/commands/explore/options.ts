import { isMainThread } from "node:worker_threads";
import type { Command } from "commander";
import { listsModels } from "../../io/terminal/bundled.ts";

/**
 * `zabcheck explore NAME|FILE`: a model's parameters are its options, so they are declared once the model is
 * known.
 */
export function defineExplore(command: Command): void {
  command
    .argument("[model]", "a model's name, or a module of your own: ./my-model.js")
    .argument("[options...]", "the model's parameters and how to explore: zabcheck explore NAME --help")
    .usage("<model> [options]")
    .helpOption(false)
    .allowUnknownOption()
    .allowExcessArguments()
    .action(async () => {
      if (listsModels(command.args))
        return (await import("./list-models.ts")).listModels(command.args.length > 0);
      // A model's function or the graph of all states can block a thread, and Ctrl-C must still work.
      if (isMainThread) {
        const { exploreInThread } = await import("./in-thread.ts");
        process.exitCode = await exploreInThread(command.args);
        return;
      }
      const { exploreCommand } = await import("./explore-command.ts");
      await exploreCommand(command.args);
    });
}
