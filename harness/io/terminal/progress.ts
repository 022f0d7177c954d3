import { printable } from "../../../model/printable.ts";
import { duration } from "../../../results/text/index.ts";

/** Shows the current phase, its progress and the remaining time on standard error. */
export interface Progress {
  /** A new phase begins: "starting 3 servers". */
  phase(text: string): void;
  /**
   * The progress of the phase, from 0 to 1, or null if it is not known, with a few words. Can be called at
   * any rate.
   */
  update(fraction: number | null, text: string): void;
  /** A line that stays. */
  note(text: string): void;
  /** Ends the display, so that later output begins on a new line. */
  done(): void;
}

export { duration };

export const noProgress: Progress = { phase: () => {}, update: () => {}, note: () => {}, done: () => {} };

/** Without a terminal, progress is printed this often. */
const plainIntervalMs = 10_000;

/** A bar on a terminal, plain lines elsewhere, and nothing with `--quiet`. */
export async function makeProgress({ quiet }: { readonly quiet?: boolean } = {}): Promise<Progress> {
  const stream = process.stderr;
  if (quiet === true) return noProgress;
  if (stream.isTTY && process.env["TERM"] !== "dumb") return barProgress(stream);
  return plainProgress((line) => stream.write(`${printable(line)}\n`));
}

function plainProgress(write: (line: string) => void): Progress {
  let phase = "";
  let phaseAtMs = Date.now();
  let printedAtMs = Date.now();
  return {
    phase(text) {
      phase = text;
      phaseAtMs = printedAtMs = Date.now();
      write(text);
    },
    update(fraction, text) {
      const now = Date.now();
      if (now - printedAtMs < plainIntervalMs) return;
      printedAtMs = now;
      const left = fraction === null ? "" : remaining(fraction, now - phaseAtMs);
      const parts = [fraction === null ? "" : percent(fraction), left, text];
      write(`${phase}: ${parts.filter((part) => part !== "").join(", ")}`);
    },
    note: (text) => write(text),
    done() {},
  };
}

/** The current line on a terminal. */
interface BarLine {
  readonly phase: string;
  /** From 0 to `barSteps`. */
  readonly steps: number;
  readonly isKnown: boolean;
  readonly rest: string;
  readonly text: string;
}

/** The bar counts in whole steps, and is full after this many. */
const barSteps = 1000;

/** Exported for tests, which pass their own terminal. */
export async function barProgress(stream: NodeJS.WriteStream): Promise<Progress> {
  // Node does not find every name that this CommonJS module exports.
  const { SingleBar, Format } = (await import("cli-progress")).default;
  const bar = new SingleBar({
    stream,
    format: (options, { progress }, { phase, isKnown, rest, text }: BarLine) =>
      isKnown
        ? `${phase} ${Format.BarFormat(progress, options)} ${percent(progress)}  ${rest}  ${text}`
        : `${phase}  ${text}`,
    barCompleteChar: "█",
    barIncompleteChar: "░",
    barsize: 24,
    hideCursor: true,
    clearOnComplete: true,
    stopOnComplete: false,
    fps: 8,
    gracefulExit: false,
  });
  /** What the bar shows; undefined while there is no bar. */
  let line: BarLine | undefined;
  let phaseStartMs = Date.now();
  const show = (next: BarLine): void => {
    line = next;
    bar.start(barSteps, next.steps, next);
  };
  const hide = (): void => {
    if (line !== undefined) bar.stop();
    line = undefined;
  };
  return {
    phase(text) {
      hide();
      phaseStartMs = Date.now();
      show({ phase: printable(text), steps: 0, isKnown: false, rest: "", text: "" });
    },
    update(fraction, text) {
      if (line === undefined) return;
      const steps = Math.round(barSteps * (fraction ?? 0));
      const rest = remaining(fraction ?? 0, Date.now() - phaseStartMs);
      line = { phase: line.phase, steps, isKnown: fraction !== null, rest, text: printable(text) };
      bar.update(steps, line);
    },
    note(text) {
      // The note takes the bar's line, so the bar is drawn again below it.
      const interruptedLine = line;
      hide();
      stream.write(`${printable(text)}\n`);
      if (interruptedLine !== undefined) show(interruptedLine);
    },
    done: hide,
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
