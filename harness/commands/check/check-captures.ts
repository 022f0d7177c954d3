import { closeSync, openSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { printNote } from "../../io/terminal/command-line.ts";
import { isPipe } from "../../../checkers/histories/readers/index.ts";
import { describeFinding } from "../../../checkers/verdicts/sentences/index.ts";
import { disguisedPath, newDataDisguise, newDisguise } from "../../../clusters/index.ts";
import { type Finding, InputError, OperationError, encodeEvent, encodeHeader } from "../../../model/index.ts";
import { withInterruption } from "../../io/terminal/interruption.ts";
import { checkDecoded, checkHandshakes } from "./capture-account.ts";
import { CaptureInput, capturesIn } from "./capture-input.ts";
import type { FileOutcome } from "./file-outcome.ts";
import { type CheckFlags, needsAllEvents } from "./flags.ts";
import { hashedPathsError } from "./given-logs.ts";
import { writeHistoryPage } from "./history-page.ts";
import { windowEvents } from "./memory.ts";
import { WindowCheck } from "./window-check.ts";
import { outcomeOf } from "../../../checkers/verdicts/verdict.ts";

/*
 * `zabcheck check` for packet captures. `CaptureInput` decodes them into events, and `WindowCheck` checks
 * those as they come. Input from a pipe is *live*: each violation is printed as soon as it is found.
 *
 * Captures may hold private data. So a *disguise* replaces the znodes' data unless `--keep-data` is given,
 * and a second one replaces their names if `--hash-paths` is.
 */

const tickMs = 500;

/**
 * Checks the packet captures of one ensemble while it reads them. Throws InputError if none has ZooKeeper's
 * traffic, and OperationError if the history cannot be written.
 */
export async function checkCaptures(files: readonly string[], flags: CheckFlags): Promise<FileOutcome> {
  const began = performance.now();
  const captures = await capturesIn([...new Set(files)]);
  const file = files.join(", ");
  const hasOneClock = captures.length === 1;
  refuseOptions(files, flags);
  // With --logs the input is never live: the log must be copied after the capture has ended.
  const isLive = files.some(isPipe) && flags.logs === undefined;
  const disguise = flags.keepData === true ? undefined : newDataDisguise();
  const disguiseName = flags.hashPaths === true ? newDisguise() : undefined;
  const hashed = (znode: string): string => (disguiseName ? disguisedPath(znode, disguiseName) : znode);
  const check = new WindowCheck({
    ...flags,
    hasOneClock,
    disguise,
    window: windowEvents(flags),
    // The check sees hashed paths in the events, so the paths in the options must be hashed in the same way.
    election: flags.election && hashed(flags.election),
    guards: flags.guards?.map(hashed),
    onViolation: isLive ? announce : undefined,
  });

  const history = flags.history === undefined ? undefined : new PartialFile(flags.history);
  let hasResponses = false;
  const input = new CaptureInput(captures, { disguise, disguiseName, servers: flags.servers }, (event) => {
    hasResponses ||= event.zxid !== undefined;
    history?.append(encodeEvent(event));
    check.add(event);
  });

  try {
    history?.append(encodeHeader({ hasOneClock }));
    const deadlineMs = flags.given.has("--time") ? began + flags.time : Infinity;
    await readUntilStopped(input, deadlineMs, () => {
      if (!isLive) return;
      input.flush();
      check.preview();
    });
    // Handshakes without any response are still ZooKeeper's traffic. `checkHandshakes` reports on them.
    if (!hasResponses && input.account.unansweredHandshakes === 0) throw noTrafficError(file, input);
    history?.complete();
  } finally {
    history?.close();
  }
  return buildOutcome(file, input, check, flags, began);
}

function refuseOptions(files: readonly string[], flags: CheckFlags): void {
  if (flags.as !== undefined && !["zookeeper", "znodes"].includes(flags.as))
    throw new InputError(
      `--as ${flags.as}: a capture is checked by ZooKeeper's guarantees`,
      "leave --as out",
    );
  flags.given.refuse(
    ["--memory", "--independent-keys", "--all-keys", "--initial", "--workload", "--save"],
    "a capture",
  );
  if (files.length === 1) flags.given.refuse(["--clock-error"], "a history with one clock");
  if (needsAllEvents(flags)) flags.given.refuse(["--window"], "--election, which needs all events");
  if (flags.logs !== undefined && flags.hashPaths === true) throw hashedPathsError();
}

/** The line may quote captured data, which must not begin a line of its own. */
function printLine(line: string): void {
  printNote(line.replaceAll("\n", " "));
}

function announce(check: string, finding: Finding): void {
  printLine(`${new Date().toISOString()}  VIOLATED  ${check}  ${describeFinding(finding)}`);
}

/** Reads up to the end of the input, a signal or the deadline. It calls `onTick` every `tickMs`. */
function readUntilStopped(input: CaptureInput, deadlineMs: number, onTick: () => void): Promise<void> {
  const read = async (interruption: AbortSignal): Promise<void> => {
    interruption.addEventListener("abort", () => input.stop());
    const ticks = new AbortController();
    const tick = async (): Promise<void> => {
      for (;;) {
        await setTimeout(tickMs, undefined, { signal: ticks.signal });
        if (performance.now() >= deadlineMs) input.stop();
        onTick();
      }
    };
    // `tick` never returns. It is in the race so that an error in `onTick` ends the command.
    await Promise.race([input.read(), tick()]).finally(() => ticks.abort());
  };
  return withInterruption(read, printLine, "checking what has arrived");
}

function noTrafficError(file: string, { account, warnings }: CaptureInput): InputError {
  return new InputError(
    [`${file}: no ZooKeeper server answers a client`, checkDecoded(account, []).detail, ...warnings].join(
      "; ",
    ),
    "capture both directions of a client port without TLS: tcpdump -i any -w zk.pcap port 2181",
  );
}

async function buildOutcome(
  file: string,
  input: CaptureInput,
  check: WindowCheck,
  { report }: CheckFlags,
  beganMs: number,
): Promise<FileOutcome> {
  const { events, observations, windowSeconds, withoutEvidence, ...checked } = check.end(file);
  const checks = [
    checkDecoded(input.account, input.unfinishedFiles),
    ...checked.checks,
    ...checkHandshakes(input.account),
  ];
  const verdict = outcomeOf(checks);
  const warnings = [...input.warnings, ...checked.warnings];
  const { operations, seconds } = check;
  // Reading and checking alternate, so the time for reading is whatever the checks have not used.
  const readSeconds = (performance.now() - beganMs) / 1000 - seconds;
  if (report !== undefined)
    await writeHistoryPage(report, { file, format: "pcap", events }, checks, warnings, {
      observations,
      withoutEvidence,
    });
  return {
    file,
    format: "pcap",
    verdict,
    warnings,
    seconds,
    readSeconds,
    operations,
    checks,
    withoutEvidence,
    observations,
    windowSeconds,
  };
}

const textCharactersMax = 1 << 20;

/** A file that gets its name in `complete`. Always call `close` last, which removes an incomplete file. */
class PartialFile {
  readonly #path: string;
  readonly #descriptor: number;
  #text = "";

  constructor(path: string) {
    this.#path = path;
    this.#descriptor = withWriteError(path, () => openSync(`${path}.partial`, "w"));
  }

  append(text: string): void {
    this.#text += text;
    if (this.#text.length >= textCharactersMax) this.#flush();
  }

  complete(): void {
    this.#flush();
    withWriteError(this.#path, () => renameSync(`${this.#path}.partial`, this.#path));
  }

  close(): void {
    closeSync(this.#descriptor);
    rmSync(`${this.#path}.partial`, { force: true });
  }

  #flush(): void {
    withWriteError(this.#path, () => writeFileSync(this.#descriptor, this.#text));
    this.#text = "";
  }
}

function withWriteError<Result>(path: string, write: () => Result): Result {
  try {
    return write();
  } catch (error) {
    throw new OperationError(
      "unwritable",
      `the history ${path} cannot be written`,
      "free some space, or choose another place with --history",
      error,
    );
  }
}
