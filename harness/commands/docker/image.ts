import type { Command } from "commander";
import { connectEngine, makeServerImage } from "../../../clusters/index.ts";
import { print, printJson } from "../../terminal/command-line.ts";

interface ImageFlags {
  readonly release?: string;
  readonly base?: string;
  readonly jars?: string;
  readonly tag?: string;
  readonly force?: boolean;
  readonly json?: boolean;
}

/** `zabcheck docker image`: builds an image of a ZooKeeper release without a registry. */
export function defineImage(command: Command): void {
  command
    .option("--release <version>", "the release, such as 3.9.4 (default: the release of the jars)")
    .option("--base <image>", "base image with Java and a shell (default: one made with debootstrap)")
    .option(
      "--jars <folder>",
      "folder with the server's jars, such as an unreleased build (default: from Maven)",
    )
    .option("--tag <name>", "name of the image (default: zabcheck/zookeeper:<release>)")
    .option("--force", "rebuild the image even if it exists")
    .option("--json", "print one JSON object")
    .addHelpText(
      "after",
      "\nNeeds Maven, and for the first image also debootstrap and root, unless --jars and --base are given.\n" +
        "The image follows the contract of the official one: the same variables, volumes, user and ports.",
    )
    .action(makeImage);
}

async function makeImage(flags: ImageFlags): Promise<void> {
  const { base, jars } = flags;
  const image = await makeServerImage(await connectEngine(), {
    ...flags,
    // Files that the user named may have changed since.
    reuse: flags.force !== true && base === undefined && jars === undefined,
    progress: (line) => process.stderr.write(`${line}\n`),
  });
  if (flags.json === true) printJson(image);
  else print(image.tag);
}
