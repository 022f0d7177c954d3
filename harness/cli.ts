#!/usr/bin/env node
import { existsSync } from "node:fs";
import { printable } from "../model/printable.ts";
import { describeBug } from "./io/terminal/bug.ts";
import { isBundled } from "./io/terminal/bundled.ts";
import { exitCodes } from "./io/terminal/exit-codes.ts";
import { endWithWaitingParent } from "./io/terminal/interruption.ts";

// npm only warns of an older Node, on which a check would fail somewhere in its middle.
const nodeMajorMin = 26;
if (Number.parseInt(process.versions.node) < nodeMajorMin) {
  process.stderr.write(
    `zabcheck: this is Node ${process.versions.node} (install Node ${nodeMajorMin} or later)\n`,
  );
  process.exit(exitCodes.internal);
}

// By default, Node exits with code 1 on an uncaught error. Here, that code means a violation.
process.on("uncaughtException", (error: unknown) => {
  // A callback has nobody to throw to, for example if the disk is full. That is no bug.
  const isExpected = error instanceof Error && ("syscall" in error || "hint" in error);
  const message = isExpected ? error.message : describeBug(error);
  process.stderr.write(`zabcheck: ${printable(message)}\n`);
  process.exit(exitCodes.internal);
});

/**
 * The error codes of a stream whose reader is gone: `zabcheck ... | head -1`, a supervisor that closed its
 * pipes, or a closed terminal.
 */
const readerIsGone: ReadonlySet<string | undefined> = new Set(["EPIPE", "EIO", "ECONNRESET"]);

// Output without a reader is dropped. The command continues to its verdict and keeps its exit code.
process.stderr.on("error", () => undefined);
process.stdout.on("error", (error: NodeJS.ErrnoException) => {
  if (readerIsGone.has(error.code)) return;
  process.stderr.write(
    `zabcheck: the results could not be written: ${error.message} (write them elsewhere)\n`,
  );
  process.exit(exitCodes.internal);
});

endWithWaitingParent();

// If nothing is left to wait for and the command has not ended, that is an error.
let hasEnded = false;
process.once("beforeExit", () => {
  if (hasEnded) return;
  process.stderr.write(
    "zabcheck: the command waits for a promise that nothing can settle (if it has loaded a module of yours, look there)\n",
  );
  process.exitCode = exitCodes.internal;
});
const argv = process.argv.slice(2);
const bundle = new URL("../bundle/main.js", import.meta.url);
// A static import would run before the handlers above exist, so an error while loading would exit with 1.
const { main }: typeof import("./main.ts") = await (isBundled(argv) && existsSync(bundle)
  ? import(bundle.href)
  : import("./main.ts"));
process.exitCode = await main(argv);
hasEnded = true;
// Open handles, such as a keep-alive socket of the Docker client, must not delay the exit.
const exitDelayMsMax = 2000;
setTimeout(() => process.exit(), exitDelayMsMax).unref();
