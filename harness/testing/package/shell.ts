import { dirname, resolve } from "node:path";
import { expect } from "vitest";
import { type Child, startProcess } from "../../../results/testing/index.ts";
import { installed } from "../index.ts";

/** A user's shell in this folder, with the installed command on its path. */
export async function shellIn(folder: string): Promise<{
  start(command: string): Child;
  /** Runs a command, asserts its exit code, and returns its output. */
  paste(command: string, expectedCode: number): Promise<string>;
  /** The directory whose report the output names. */
  directoryIn(output: string): string;
}> {
  const binaries = dirname((await installed()).zabcheck);
  const start = (command: string): Child =>
    startProcess("sh", ["-c", `PATH="${binaries}:$PATH"; exec ${command}`], folder);
  return {
    start,
    async paste(command, expectedCode) {
      const { code, stdout, stderr } = await start(command).ended;
      expect(code, `${command}\n${stdout}${stderr}`).toBe(expectedCode);
      return stdout;
    },
    directoryIn: (output) => dirname(resolve(folder, after("report", output))),
  };
}

/** What follows this label, with its continuation lines. */
export function after(label: string, output: string): string {
  const found = new RegExp(String.raw`^ *${label}: +((?:.*\\\n)*.*)`, "m").exec(output);
  expect(found, `${label} in\n${output}`).not.toBeNull();
  return found![1]!;
}
