import { spawn } from "node:child_process";
import { accessSync, constants } from "node:fs";
import { delimiter, join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { OperationError } from "../../model/index.ts";

/** Receives a progress line from a long operation. */
export type ProgressListener = (line: string) => void;

/** JAVA_HOME goes first, as for Maven. The system folders may be missing from an ordinary user's PATH. */
function searchPath(): readonly string[] {
  const { JAVA_HOME: javaHome = "", PATH: path = "" } = process.env;
  return [
    ...(javaHome === "" ? [] : [join(javaHome, "bin")]),
    ...path.split(delimiter),
    "/usr/sbin",
    "/sbin",
  ];
}

/** The variables with which `spawn` finds the same programs as `runTool`. */
export function toolVariables(): NodeJS.ProcessEnv {
  return { ...process.env, PATH: searchPath().join(delimiter) };
}

/** True if `runTool` would find a program with that name. */
export function hasTool(name: string): boolean {
  return searchPath().some((folder) => {
    try {
      accessSync(join(folder, name), constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
}

export interface ToolResult {
  /** The exit code; 128 if a signal ended the program. */
  readonly code: number;
  readonly output: string;
}

const outputCharsMax = 64 * 1024;

/**
 * Runs a program to completion, without standard input. Returns the last 64 Ki characters of its output
 * instead of showing them.
 */
export function runTool(
  name: string,
  parameters: readonly string[],
  variables: NodeJS.ProcessEnv = {},
  folder?: string,
): Promise<ToolResult> {
  return new Promise((resolve, reject) => {
    const child = spawn(name, parameters, {
      stdio: ["ignore", "pipe", "pipe"],
      cwd: folder,
      env: { ...toolVariables(), ...variables, LC_ALL: "C" },
    });
    let output = "";
    const keep = (chunk: Buffer): void => {
      output = (output + chunk.toString("utf8")).slice(-outputCharsMax);
    };
    child.stdout.on("data", keep);
    child.stderr.on("data", keep);
    child.on("error", (error) =>
      reject(
        new OperationError("tool", `could not run ${name}: ${error.message}`, "is it installed?", error),
      ),
    );
    child.on("close", (code, signal) => resolve({ code: code ?? (signal === null ? 1 : 128), output }));
  });
}

/** The lines of a tool's output that say what went wrong: the first error, or else the last two lines. */
export function lastErrors(output: string): string {
  const lines = stripVTControlCharacters(output)
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => line !== "" && line !== "[ERROR]" && !line.endsWith("processing the POMs:"));
  // Maven writes "[ERROR] ...", apt "E: ..." or "W: ...", and git "error: ..." or "fatal: ...".
  const errors = lines.filter((line) => /^(\[ERROR\]|E:|W:|error|fatal)/i.test(line));
  const chosen = errors.length > 0 ? errors.slice(0, 1) : lines.slice(-2);
  return chosen.join(" ").slice(0, 600);
}

const lineCharsMax = 300;

/** The end of a tool's output on one line. It begins with a whole word. */
export function oneLine(output: string): string {
  const line = output.replaceAll(/\s+/g, " ").trim();
  return line.length <= lineCharsMax ? line : line.slice(-lineCharsMax).replace(/^\S* /, "... ");
}

const progressEveryMs = 5000;

/** Shows where long work stands, until the caller clears the timer. */
export function reportLastLine(output: () => string, progress: ProgressListener): NodeJS.Timeout {
  const from = performance.now();
  return setInterval(() => {
    const line = output()
      .trim()
      .split(/[\r\n]/)
      .at(-1)!;
    progress(`  ${Math.round((performance.now() - from) / 1000)} s: ${line.slice(0, 90)}`);
  }, progressEveryMs);
}
