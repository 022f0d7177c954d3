import type { Command, Option } from "commander";
import { expect, test } from "vitest";
import { models } from "../model/registry.ts";
import { commandFor } from "./commands/explore/flags.ts";
import { makeProgram } from "./main.ts";

const commands: readonly Command[] = [
  ...(await makeProgram()).commands,
  ...models.map((model) => commandFor(model.name, model)),
];

/** The default that help prints for an option with a value; undefined if help describes the default in words. */
function shownDefault(command: Command, option: Option): string | undefined {
  if (!option.required) return undefined;
  const text = command.createHelp().optionDescription(option);
  const [, quoted, plain] = /default: (?:"([^"]*)"|([^\s;,)]+))/.exec(text) ?? [];
  return quoted ?? (plain !== undefined && /^[\d{[]/.test(plain) ? plain : undefined);
}

test.each(commands.map((command) => [command.name(), command] as const))(
  "every default in the help of %s is valid input",
  (_, command) => {
    for (const option of command.options) {
      const shown = shownDefault(command, option);
      if (shown === undefined) continue;
      const parsed: unknown = option.parseArg?.(shown, undefined) ?? shown;
      if (option.defaultValue !== undefined) expect(parsed, option.flags).toEqual(option.defaultValue);
    }
  },
);

test("durations and sizes are shown in their units", () => {
  const help = (name: string): string =>
    commands
      .find((command) => command.name() === name)
      ?.helpInformation()
      .replaceAll(/\s+/g, " ") ?? "";
  expect(help("run")).toContain("(default: 60s;");
  expect(help("check")).toContain("(default: 2g)");
});
