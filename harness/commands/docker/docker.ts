import type { Command } from "commander";
import { InputError } from "../../../model/index.ts";
import { hintOfNames } from "../../io/terminal/names.ts";
import { throwsWrongUsage } from "../../io/terminal/wrong-usage.ts";
import { defineClean } from "./clean.ts";
import { defineImage } from "./image.ts";

/** `zabcheck docker image|clean`: maintains what zabcheck keeps in the Docker Engine. */
export function defineDocker(command: Command): void {
  const add = (name: string, summary: string): Command =>
    throwsWrongUsage(command.command(name).description(summary), `docker ${name}`);
  defineImage(add("image", "build an image of a ZooKeeper release from its jars"));
  defineClean(
    add("clean", "remove the containers, networks, volumes and scratch folders that killed runs left"),
  );
  command
    .helpCommand(false)
    .argument("[command]")
    .usage("<command> [options]")
    .action((name: string | undefined) => {
      if (name === undefined) return command.outputHelp();
      if (name === "faults") throw new InputError(`unknown command 'docker ${name}'`, "use: zabcheck faults");
      throw new InputError(
        `unknown command 'docker ${name}'`,
        hintOfNames(
          name,
          command.commands.map((each) => each.name()),
        ),
      );
    });
}
