import { fileURLToPath } from "node:url";

/** The command line that starts this program again, for child processes. */
export function ownCommand(): readonly string[] {
  const cli = new URL("../../cli.js", import.meta.url);
  return [process.execPath, fileURLToPath(cli)];
}
