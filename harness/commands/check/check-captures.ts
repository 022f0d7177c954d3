import { setTimeout } from "node:timers/promises";
import { printNote } from "../../io/terminal/command-line.ts";
import { isPipe } from "../../../checkers/histories/readers/index.ts";
import { describeFinding } from "../../../checkers/verdicts/sentences/index.ts";
import { disguisedPath, newDataDisguise, newDisguise } from "../../../clusters/index.ts";
import { type Finding, InputError } from "../../../model/index.ts";
import { HistoryRecorder, openOutput } from "../../../results/store/index.ts";
import { withInterruption } from "../../io/terminal/interruption.ts";
import { checkDecoded, checkHandshakes } from "./capture-account.ts";
import { CaptureInput, capturesIn } from "./capture-input.ts";
import type { CheckedInput } from "./file-outcome.ts";
import { type CheckFlags, needsAllEvents } from "./flags.ts";
import { hashedPathsError } from "./given-logs.ts";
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
export async function checkCaptures(files: readonly string[], flags: CheckFlags): Promise<CheckedInput> {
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
    window: windowEvents(flags, { isLive }),
    // The check sees hashed paths in the events, so the paths in the options must be hashed in the same way.
    election: flags.election && hashed(flags.election),
    guards: flags.guards?.map(hashed),
    onViolation: isLive ? announce : undefined,
  });

  using historyFile = flags.history === undefined ? undefined : openOutput(flags.history, "captureHistory");
  const header = { partial: { hasOneClock }, source: "capture" } as const;
  const history = historyFile && new HistoryRecorder(historyFile, false, header);
  let hasResponses = false;
  const input = new CaptureInput(
    captures,
    { disguise, disguiseName, servers: flags.servers },
    (event, bytes) => {
      hasResponses ||= event.zxid !== undefined;
      history?.append(event);
      check.add(event, bytes);
    },
  );

  const deadlineMs = flags.given.has("--time") ? began + flags.time : Infinity;
  await readUntilStopped(input, deadlineMs, () => {
    if (!isLive) return;
    input.flush();
    check.preview();
  });
  // Handshakes without any response are still ZooKeeper's traffic. `checkHandshakes` reports on them.
  if (!hasResponses && input.account.unansweredHandshakes === 0) throw noTrafficError(file, input);
  history?.flush();
  historyFile?.commit();
  return buildOutcome(file, input, check, began);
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

function buildOutcome(file: string, input: CaptureInput, check: WindowCheck, beganMs: number): CheckedInput {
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
    shown: () => ({ file, format: "pcap", events }),
  };
}
