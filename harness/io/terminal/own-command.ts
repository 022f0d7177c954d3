import { fileURLToPath } from "node:url";
import { moduleFile } from "../../../model/module-file.ts";

/** The command line that starts this program again, for child processes. */
export function ownCommand(): readonly string[] {
  return [process.execPath, fileURLToPath(moduleFile("../../cli", import.meta.url))];
}
