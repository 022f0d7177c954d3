import { formatZxid } from "../../../../model/zxid.ts";
import { kinds, unknownZxid } from "../../../columns/operation-table.ts";
import type { Band } from "../timeline/bands.ts";
import type { SeenOperation } from "./seen-operations.ts";

/** The two groups of rows. The format calls them processes. */
const pids = { operations: 1, run: 2 } as const;
/** The types of events, which the format calls phases. */
const phases = { metadata: "M", complete: "X", instant: "i" } as const;

/**
 * The operations and the bands above them in Chrome's trace format, which ui.perfetto.dev opens. Each row of
 * the timeline is a thread, numbered from 1. Returns the parts of the file.
 */
export function perfettoTrace(
  operations: readonly SeenOperation[],
  labels: readonly string[],
  bands: readonly Band[],
): readonly string[] {
  const events = [
    ...Object.entries(pids).map(([name, pid]) => ({
      ph: phases.metadata,
      name: "process_name",
      pid,
      tid: 0,
      args: { name },
    })),
    ...laneNames(labels),
    ...operations.map(operationEvent),
    ...bands.flatMap(bandEvents),
  ];
  const lines = events.map((event, index) => (index === 0 ? "" : ",\n") + JSON.stringify(event));
  return ['{"displayTimeUnit":"ms","traceEvents":[\n', ...lines, "\n]}\n"];
}

/** A lane without a label continues the one above it. */
function laneNames(labels: readonly string[]): readonly object[] {
  let name = "";
  return labels.map((label, lane) => {
    if (label !== "") name = label;
    return threadName(pids.operations, lane + 1, name);
  });
}

function operationEvent(operation: SeenOperation): object {
  const { lane, start, end, f, key, kind, process, server, zxid, index, text } = operation;
  const args = {
    text,
    key,
    process,
    server,
    event: index,
    zxid: zxid === unknownZxid ? undefined : formatZxid(zxid),
  };
  return {
    ph: phases.complete,
    name: f,
    cat: kinds[kind],
    pid: pids.operations,
    tid: lane + 1,
    ...period(start, end),
    args,
  };
}

function bandEvents(band: Band, row: number): readonly object[] {
  const pid = pids.run;
  const tid = row + 1;
  const events = [
    ...band.spans.map(({ from, to, label }) => ({
      ph: phases.complete,
      name: label,
      pid,
      tid,
      ...period(from, to),
    })),
    // The scope "t" draws an instant only in its thread.
    ...band.moments.map(({ at, label }) => ({
      ph: phases.instant,
      s: "t",
      name: label,
      pid,
      tid,
      ts: at / 1e3,
    })),
  ];
  return band.label === "" ? events : [threadName(pid, tid, band.label), ...events];
}

function threadName(pid: number, tid: number, name: string): object {
  return { ph: phases.metadata, name: "thread_name", pid, tid, args: { name } };
}

/** The format counts in microseconds. */
function period(fromNs: number, toNs: number): { readonly ts: number; readonly dur: number } {
  return { ts: fromNs / 1e3, dur: (toNs - fromNs) / 1e3 };
}
