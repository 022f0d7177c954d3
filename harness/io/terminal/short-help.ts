import { type Command, Help, type Option } from "commander";

/** The two sizes of a command's help. */
export interface HelpSizes {
  /** The flags that `--help` shows. */
  readonly common: readonly string[];
  /** The text after the options in `--help`, and in `--help-all`. */
  readonly short: () => string;
  readonly full: () => string;
}

/** Makes `--help` show only the common options, and adds `--help-all` for the rest. */
export function addShortHelp(command: Command, { common, short, full }: HelpSizes): Command {
  const standard = new Help();
  const isFull = (): boolean => command.getOptionValue("helpAll") === true;
  const isCommon = ({ long = "" }: Option): boolean => long === "--help-all" || common.includes(long);
  return command
    .option("--help-all", "show all options")
    .on("option:help-all", () => command.help())
    .configureHelp({
      visibleOptions: () => standard.visibleOptions(command).filter((option) => isFull() || isCommon(option)),
      groupItems: (all, visible, groupOf) =>
        isFull() ? standard.groupItems(all, visible, groupOf) : new Map([["Common options:", visible]]),
    })
    .addHelpText("after", () => (isFull() ? full() : short()));
}
