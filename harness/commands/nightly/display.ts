import { printable } from "../../../model/printable.ts";
import type { JobResult } from "../../../results/nightly/index.ts";
import { duration } from "../../io/terminal/progress.ts";
import type { Verbosity } from "../../io/terminal/summary.ts";
import { verdictMarks } from "../../io/terminal/verdicts.ts";
import type { Job } from "../../nightly/plan/job.ts";
import type { JobListener } from "../../nightly/scheduler/job-scheduler.ts";

/** Shows a plan's progress on standard error. */
export interface Display extends JobListener {
  /** Stops the bars and their timer. Call it last. */
  done(): void;
}

/**
 * Bars on a terminal, plain lines elsewhere. `total` is the number of jobs, `endedEarlier` how many had
 * ended before the nightly run was resumed.
 */
export async function makeDisplay(
  total: number,
  endedEarlier: number,
  { quiet }: Verbosity,
): Promise<Display> {
  const stream = process.stderr;
  if (quiet === true) return plainDisplay(total, endedEarlier, () => {});
  if (stream.isTTY && process.env["TERM"] !== "dumb") return barDisplay(total, endedEarlier, stream);
  return plainDisplay(total, endedEarlier, (line) => stream.write(`${printable(line)}\n`));
}

function plainDisplay(total: number, endedEarlier: number, write: (line: string) => void): Display {
  let ended = endedEarlier;
  return {
    started: () => {},
    postponed: (job, reason) => write(`${job.id} could not start and will be tried again: ${reason}`),
    ended: (job, result) => write(`[${++ended}/${Math.max(total, ended)}] ${lineOf(job, result)}`),
    note: write,
    done: () => {},
  };
}

/** "holds     register-embedded-kill-7, 4.2 s". */
export function lineOf(job: Job, { verdict, seconds, status, detail }: JobResult): string {
  const line = `${verdictMarks[verdict]}  ${job.id}, ${duration(1000 * seconds)}`;
  if (status === "done") return line;
  return detail === "" || detail === status ? `${line}: ${status}` : `${line}: ${status}, ${detail}`;
}

const frameMs = 500;
/** The largest share of a job's expected time that the bar shows, because the job may take longer. */
const shownShareMax = 0.99;
/** The value at which a job's bar would be full. */
const jobBarSteps = 1000;

const barStyle = {
  format: "{bar} {percentage}%  {text}",
  barCompleteChar: "█",
  barIncompleteChar: "░",
  barsize: 20,
  hideCursor: true,
  clearOnComplete: true,
  gracefulExit: false,
  fps: 4,
};

/** "5 of 20, 4 holds, 1 violated, about 3 min 10 s left" */
function describeProgress(
  countsByVerdict: Record<string, number>,
  { total, endedEarlier, ended }: Record<"total" | "endedEarlier" | "ended", number>,
  elapsedMs: number,
): string {
  const parts = [`${ended} of ${total}`];
  for (const [verdict, count] of Object.entries(countsByVerdict))
    if (count > 0) parts.push(`${count} ${verdict}`);
  if (ended > endedEarlier) {
    const msPerJob = elapsedMs / (ended - endedEarlier);
    parts.push(`about ${duration(msPerJob * (total - ended))} left`);
  }
  return parts.join(", ");
}

/**
 * One bar for the whole plan, and below it one for each running job. A job that ends loses its bar. Unless it
 * holds, it leaves a line above the bars.
 */
async function barDisplay(total: number, endedEarlier: number, stream: NodeJS.WriteStream): Promise<Display> {
  // Only a terminal needs this package, so it is loaded here.
  const { MultiBar } = (await import("cli-progress")).default;
  const bars = new MultiBar({ ...barStyle, stream });
  const startMs = Date.now();
  const counts = { holds: 0, violated: 0, "known-defect": 0, unknown: 0 };
  let ended = endedEarlier;
  const totalBar = bars.create(total, endedEarlier, { text: "" });
  const running = new Map<string, { bar: typeof totalBar; job: Job; startMs: number }>();

  const draw = (): void => {
    const now = Date.now();
    for (const { bar, job, startMs: since } of running.values()) {
      const share = Math.min(shownShareMax, (now - since) / job.expectedMs);
      bar.update(Math.round(jobBarSteps * share), { text: `${job.id}  ${duration(now - since)}` });
    }
    // Retries add to the planned jobs.
    totalBar.setTotal(Math.max(total, ended + running.size));
    const jobs = { total: totalBar.getTotal(), endedEarlier, ended };
    totalBar.update(ended, { text: describeProgress(counts, jobs, now - startMs) });
  };
  const timer = setInterval(draw, frameMs);
  timer.unref();
  const log = (line: string): void => {
    bars.log(`${printable(line)}\n`);
    draw();
  };

  return {
    started(job) {
      // A job starts a second time if its worker was lost.
      removeBar(job);
      const bar = bars.create(jobBarSteps, 0, { text: job.id });
      running.set(job.id, { bar, job, startMs: Date.now() });
    },
    postponed(job, reason) {
      removeBar(job);
      log(`${job.id} could not start and will be tried again: ${reason}`);
    },
    ended(job, result) {
      removeBar(job);
      ended++;
      counts[result.verdict]++;
      if (result.verdict === "holds") draw();
      else log(lineOf(job, result));
    },
    note: log,
    done() {
      clearInterval(timer);
      bars.stop();
    },
  };

  function removeBar(job: Job): void {
    const entry = running.get(job.id);
    if (entry !== undefined) bars.remove(entry.bar);
    running.delete(job.id);
  }
}
