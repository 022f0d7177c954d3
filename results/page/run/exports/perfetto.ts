import { formatZxid } from "../../../../model/zxid.ts";
import { kinds } from "../../../columns/operation-table.ts";
import type { Band } from "../timeline/bands.ts";
import type { SeenOperation } from "./seen-operations.ts";

/**
 * The operations and the bands above them in Chrome's trace format, which ui.perfetto.dev opens. Each row of
 * the timeline is a thread. Returns the parts of the file.
 */
export function perfettoTrace(
  operations: readonly SeenOperation[],
  labels: readonly string[],
  bands: readonly Band[],
): readonly string[] {
  const parts = ['{"displayTimeUnit":"ms","traceEvents":[\n'];
  const add = (event: object): void =>
    void parts.push(parts.length === 1 ? "" : ",\n", JSON.stringify(event));
  const name = (what: "process_name" | "thread_name", pid: number, tid: number, name: string): void =>
    add({ ph: "M", name: what, pid, tid, args: { name } });
  name("process_name", 1, 0, "operations");
  name("process_name", 2, 0, "run");
  let label = "";
  labels.forEach((own, lane) => {
    label = own === "" ? label : own;
    name("thread_name", 1, lane + 1, label);
  });
  for (const { lane, start, end, f, key, kind, process, server, zxid, index, text } of operations) {
    const args = {
      ...(text === undefined ? {} : { text }),
      key,
      process,
      server,
      event: index,
      ...(zxid === -1 ? {} : { zxid: formatZxid(zxid) }),
    };
    const times = { ts: start / 1e3, dur: (end - start) / 1e3 };
    add({ ph: "X", name: f, cat: kinds[kind], pid: 1, tid: lane + 1, ...times, args });
  }
  bands.forEach(({ label, spans, moments }, row) => {
    if (label !== "") name("thread_name", 2, row + 1, label);
    for (const { from, to, label } of spans) {
      add({ ph: "X", name: label, pid: 2, tid: row + 1, ts: from / 1e3, dur: (to - from) / 1e3 });
    }
    for (const { at, label } of moments)
      add({ ph: "i", s: "t", name: label, pid: 2, tid: row + 1, ts: at / 1e3 });
  });
  parts.push("\n]}\n");
  return parts;
}
