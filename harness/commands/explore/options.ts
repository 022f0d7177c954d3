import { isMainThread } from "node:worker_threads";
import type { Command } from "commander";

/** `zabcheck explore NAME|FILE`: a model's parameters are its options, so they are declared once the model is known. */
export function addExplore(program: Command): void {
  program
    .command("explore")
    .description("explore every state of a model within its bounds")
    .argument("[model]", "a model's name (see: zabcheck models), or a module of your own: ./my-model.js")
    .argument("[options...]", "the model's parameters and how to explore: zabcheck explore NAME --help")
    .usage("<model> [options]")
    .helpOption(false)
    .allowUnknownOption()
    .allowExcessArguments()
    .action(async (_model: unknown, _options: unknown, _flags: unknown, command: Command) => {
      // A thread needs compiled code: Node 20 cannot run TypeScript in it.
      if (isMainThread && mayBlock(command.args) && import.meta.url.endsWith(".js")) {
        const { exploreApart } = await import("./apart.ts");
        process.exitCode = await exploreApart(command.args);
        return;
      }
      const { exploreCommand } = await import("./explore-command.ts");
      await exploreCommand(command.args);
    });
}

/**
 * Whether the exploration must run in a separate thread so that Ctrl-C still works. It can block its thread for a long time
 * in a function of a user's model, or while it judges the graph of all states.
 */
function mayBlock([model = "", ...options]: readonly string[]): boolean {
  return isModule(model) || options.some((option) => /^--(liveness|recoverability|property)\b/.test(option));
}

/** Whether a word names a module, such as `./my-model.js`, rather than a built-in model. */
export function isModule(model: string): boolean {
  return /[./\\]/.test(model) && !model.startsWith("-");
}
