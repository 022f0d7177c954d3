import { redact } from "../../model/secrets.ts";
import { duration } from "../../results/text/index.ts";

/** Shows the current stage, its progress and the remaining time on standard error. */
export interface Progress {
  /** A new stage begins: "starting 3 servers". */
  stage(text: string): void;
  /**
   * The progress of the stage, from 0 to 1, or null if it is not known, with a few words. Can be called at
   * any rate.
   */
  update(fraction: number | null, text: string): void;
  /** A line that stays. */
  note(text: string): void;
  /** Ends the display, so that later output begins on a new line. */
  done(): void;
}

export { duration };

export const noProgress: Progress = { stage: () => {}, update: () => {}, note: () => {}, done: () => {} };

/** Without a terminal, progress is printed this often. */
const plainIntervalMs = 10_000;

/** A bar on a terminal, plain lines elsewhere, and nothing with `--quiet`. */
export async function makeProgress({ quiet }: { readonly quiet?: boolean } = {}): Promise<Progress> {
  const stream = process.stderr;
  if (quiet === true) return noProgress;
  if (stream.isTTY && process.env["TERM"] !== "dumb") return barProgress(stream);
  return plainProgress((line) => stream.write(`${redact(line)}\n`), Date.now);
}

/** Exported for tests, which pass their own clock and output. */
export function plainProgress(write: (line: string) => void, nowMs: () => number): Progress {
  let stage = "";
  let stageAtMs = nowMs();
  let printedAtMs = nowMs();
  return {
    stage(text) {
      stage = text;
      stageAtMs = printedAtMs = nowMs();
      write(text);
    },
    update(fraction, text) {
      const now = nowMs();
      if (now - printedAtMs < plainIntervalMs) return;
      printedAtMs = now;
      const left = fraction === null ? "" : remaining(fraction, now - stageAtMs);
      const parts = [fraction === null ? "" : percent(fraction), left, text];
      write(`${stage}: ${parts.filter((part) => part !== "").join(", ")}`);
    },
    note: (text) => write(text),
    done() {},
  };
}

/** The current line on a terminal. */
interface Shown {
  readonly stage: string;
  readonly isKnown: boolean;
  readonly rest: string;
  readonly text: string;
}

async function barProgress(stream: NodeJS.WriteStream): Promise<Progress> {
  // Node does not find every name that this CommonJS module exports.
  const { SingleBar, Format } = (await import("cli-progress")).default;
  const bar = new SingleBar({
    stream,
    format: (options, { progress }, { stage, isKnown, rest, text }: Shown) =>
      isKnown
        ? `${stage} ${Format.BarFormat(progress, options)} ${percent(progress)}  ${rest}  ${text}`
        : `${stage}  ${text}`,
    barCompleteChar: "█",
    barIncompleteChar: "░",
    barsize: 24,
    hideCursor: true,
    clearOnComplete: true,
    stopOnComplete: false,
    fps: 8,
    gracefulExit: false,
  });
  let running = false;
  let stage = "";
  let stageAtMs = Date.now();
  const stop = (): void => {
    if (running) bar.stop();
    running = false;
  };
  return {
    stage(text) {
      stop();
      stage = redact(text);
      stageAtMs = Date.now();
      bar.start(1000, 0, { stage, isKnown: false, rest: "", text: "" } satisfies Shown);
      running = true;
    },
    update(fraction, text) {
      if (!running) return;
      const done = fraction ?? 0;
      const rest = remaining(done, Date.now() - stageAtMs);
      const shown: Shown = { stage, isKnown: fraction !== null, rest, text: redact(text) };
      bar.update(Math.round(1000 * done), shown);
    },
    note(text) {
      stop();
      stream.write(`${redact(text)}\n`);
    },
    done: stop,
  };
}

function percent(fraction: number): string {
  return `${Math.round(100 * Math.min(1, fraction))} %`;
}

function remaining(fraction: number, elapsedMs: number): string {
  if (fraction <= 0.01) return "";
  const leftMs = (elapsedMs * (1 - Math.min(1, fraction))) / fraction;
  return `${duration(leftMs)} left`;
}
