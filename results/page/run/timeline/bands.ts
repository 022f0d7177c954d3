import type { Event } from "../../../../model/history/index.ts";
import { isRecord } from "../../../../model/json.ts";
import { faultIntervals, lettersIn, withServerNames } from "../../../text/fault-intervals.ts";

/**
 * A row above the operations: faults, what servers did, which clients believed that they led. Times are ns since the
 * run's start.
 */
export interface Band {
  readonly label: string;
  readonly spans: readonly Span[];
  readonly moments: readonly { readonly at: number; readonly label: string }[];
}

/** A message between two servers. */
export interface Arrow {
  readonly at: number;
  /** The labels of bands. */
  readonly from: string;
  readonly to: string;
  readonly type?: string;
  readonly zxid?: number;
  readonly label: string;
}

export interface Span {
  readonly from: number;
  readonly to: number;
  readonly label: string;
  /** The name of a variable, such as "--kill". */
  readonly colour: string;
  /** For a server's span: what it did, and in which epoch. */
  readonly state?: string;
  readonly epoch?: number | undefined;
  /** True if the operations below are shaded for this period. */
  readonly isShading?: true;
}

/** The faults of a run. Letters in steps are replaced with the names of the `servers`. */
export function faultBands(
  events: readonly Event[],
  originNs: number,
  spanNs: number,
  servers: readonly string[] = [],
): readonly Band[] {
  const letters = lettersIn(events, servers);
  const spans = faultIntervals(events, originNs + spanNs).map(
    ({ family, label: step, startNs, endNs }): Span => {
      const label = withServerNames(step, letters);
      // The name comes from a history, so it may be anything.
      const colour = /^[a-z][a-z-]{0,30}$/.test(family) ? `--${family}` : "--fault";
      return { from: startNs - originNs, to: endNs - originNs, label, colour, isShading: true };
    },
  );
  return inRows("faults", spans);
}

/** When clients believed that they led. */
export function leadershipBands(events: readonly Event[], originNs: number, spanNs: number): readonly Band[] {
  const open = new Map<string, number>();
  const spans: Span[] = [];
  const end = (candidate: string, to: number, process: unknown): void => {
    const from = open.get(candidate);
    open.delete(candidate);
    const label = `process ${String(process)} believes that it leads`;
    if (from !== undefined) spans.push({ from, to, label, colour: "--leads" });
  };
  const processes = new Map<string, unknown>();
  for (const { process, f, time, value } of events) {
    if (process !== "leaders" || !isRecord(value)) continue;
    const belief = value as { readonly candidate?: unknown; readonly process?: unknown };
    const candidate = String(belief.candidate);
    processes.set(candidate, belief.process);
    end(candidate, time - originNs, belief.process);
    if (f === "lead") open.set(candidate, time - originNs);
  }
  for (const candidate of open.keys()) end(candidate, spanNs, processes.get(candidate));
  return inRows(
    "leadership",
    spans.toSorted((one, other) => one.from - other.from),
  );
}

/** Puts spans into as few rows as possible, so that none covers another one. */
function inRows(label: string, spans: readonly Span[]): readonly Band[] {
  const rows: { until: number; readonly spans: Span[] }[] = [];
  for (const span of spans) {
    let row = rows.find(({ until }) => until <= span.from);
    if (row === undefined) rows.push((row = { until: 0, spans: [] }));
    row.until = span.to;
    row.spans.push(span);
  }
  return rows.map(({ spans }, at) => ({ label: at === 0 ? label : "", spans, moments: [] }));
}
