import { isMainThread } from "node:worker_threads";
import type { Command } from "commander";
import { isModule } from "../../terminal/names.ts";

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
      // A thread needs compiled code: Node 20 cannot run TypeScript in it.
      if (isMainThread && mayBlock(command.args) && import.meta.url.endsWith(".js")) {
        const { exploreInThread } = await import("./in-thread.ts");
        process.exitCode = await exploreInThread(command.args);
        return;
      }
      const { exploreCommand } = await import("./explore-command.ts");
      await exploreCommand(command.args);
    });
}

/**
 * Whether the exploration must run in a separate thread so that Ctrl-C still works. It can block its thread
 * for a long time in a function of a user's model, or while it checks the graph of all states.
 */
function mayBlock([model = "", ...options]: readonly string[]): boolean {
  return isModule(model) || options.some((option) => /^--(liveness|recoverability|property)\b/.test(option));
}
