import { InvalidArgumentError, Option, type Command } from "commander";
import { checkDefinition, optionName } from "../../../checkers/models/index.ts";
import {
  type ModelDefinition,
  type ParameterDeclaration,
  type Parameters,
  ownNameOf,
  defaultRelease,
  describeSubstitution,
  knownRelease,
} from "../../../model/index.ts";
import { printNote, integerBetween } from "../../io/terminal/command-line.ts";
import { hintOfNames } from "../../io/terminal/names.ts";

/**
 * Adds a model's parameters to the options of its command. Throws InputError for one that is not declared
 * properly.
 */
export function addParameters(command: Command, definition: ModelDefinition): void {
  checkDefinition(definition);
  for (const [name, declaration] of Object.entries(definition.parameters)) {
    for (const option of optionsOf(name, declaration)) {
      command.addOption(option.helpGroup("The model's parameters:"));
    }
  }
}

/** The parameters that were given, from the options that commander has parsed. */
export function parametersFrom(
  definition: ModelDefinition,
  flags: { readonly [option: string]: unknown },
): Parameters {
  const given = Object.entries(definition.parameters).flatMap(([name, declaration]) => {
    const [option] = optionsOf(name, declaration);
    const value = flags[option!.attributeName()] as number | string | boolean | undefined;
    return value === undefined ? [] : [[name, value] as const];
  });
  return Object.fromEntries(given);
}

/** One option for a parameter; two for a flag, which can also be switched off: `--no-crashes`. */
function optionsOf(name: string, declaration: ParameterDeclaration): readonly Option[] {
  const words = optionName(name);
  const { summary } = declaration;
  switch (declaration.kind) {
    case "flag": {
      const on = new Option(`--${words}`, summary);
      const off = new Option(`--no-${words}`, `not: ${summary}`);
      // Help shows the one that changes something.
      (declaration.default ? on : off).hideHelp();
      return [on, off];
    }
    case "integer": {
      const { minimum, maximum } = declaration;
      const text = `${summary} (default: ${declaration.default}; ${minimum} to ${maximum})`;
      return [new Option(`--${words} <n>`, text).argParser(integerBetween(minimum, maximum))];
    }
    case "list": {
      const text = `${summary}, separated by commas: ${declaration.choices.join(", ")}`;
      return [new Option(`--${words} <list>`, text).argParser(listOf(declaration.choices))];
    }
    default: {
      const text = `${summary} (default: ${declaration.default})`;
      const option = new Option(`--${words} <choice>`, text).choices(declaration.choices);
      const isRelease = declaration.choices.includes(defaultRelease);
      return [isRelease ? withReleaseSubstitution(option) : option];
    }
  }
}

/** Lets an option accept a release for which a known one stands in, and tells the user which. */
function withReleaseSubstitution(option: Option): Option {
  const parseChoice = option.parseArg!;
  return option.argParser((given) => {
    const note = describeSubstitution(given);
    if (note !== undefined) printNote(note);
    return parseChoice(knownRelease(given) ?? given, undefined);
  });
}

/** Reads "4712,4925". A repeated option adds to the list. */
function listOf(choices: readonly string[]): (text: string, before?: string) => string {
  return (text, before = "") => {
    const names = text.split(",").map((name) => ownNameOf(name.trim()));
    const unknown = names.find((name) => !choices.includes(name));
    if (unknown !== undefined)
      throw new InvalidArgumentError(`unknown: '${unknown}'; ${hintOfNames(unknown, choices)}`);
    return [...(before === "" ? [] : [before]), ...names].join(",");
  };
}
