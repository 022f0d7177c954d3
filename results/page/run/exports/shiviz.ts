import { nameOfClient } from "../../../../model/history/index.ts";
import { formatZxid } from "../../../../model/zxid.ts";
import type { SeenOperation } from "./seen-operations.ts";
import { unknownZxid } from "../../../columns/operation-table.ts";

type Clock = Map<string, number>;

/**
 * The operations as a log with vector clocks, for ShiViz (Beschastnikh et al., CACM 2016). A client's request
 * happens before the server's response, and that before the client gets it. A response with a zxid also
 * happens after the last write up to that zxid, on whatever server: this is how a write reaches other
 * clients.
 */
export function shivizLog(operations: readonly SeenOperation[]): string {
  const clocks = new Map<string, Clock>();
  const lines: string[] = [];
  // Logs an event that happens after the events with these clocks, and returns its own clock.
  const logEvent = (host: string, text: string, after: readonly (Clock | undefined)[]): Clock => {
    const clock: Clock = new Map(clocks.get(host));
    for (const other of after) {
      for (const [name, count] of other ?? []) clock.set(name, Math.max(clock.get(name) ?? 0, count));
    }
    clock.set(host, (clocks.get(host)?.get(host) ?? 0) + 1);
    clocks.set(host, clock);
    lines.push(`${host} ${JSON.stringify(Object.fromEntries(clock))}`, text.replaceAll(/\s+/g, " "));
    return clock;
  };
  const requestClocks = new Map<SeenOperation, Clock>();
  // The first response with a zxid stands for the write that has this zxid. Sorted by zxid.
  const writes: { readonly zxid: number; readonly clock: Clock }[] = [];
  const steps = operations.flatMap((operation) => [
    { at: operation.start, isEnd: false, operation },
    { at: operation.end, isEnd: true, operation },
  ]);
  for (const { isEnd, operation } of steps.toSorted((one, other) => one.at - other.at)) {
    const { process, server, f, key, zxid, text = `${f} ${key}` } = operation;
    const client = nameOfClient(hostOf(process));
    if (!isEnd) {
      requestClocks.set(operation, logEvent(client, `${f} ${key}`, []));
      continue;
    }
    if (server === "" || zxid === unknownZxid) {
      logEvent(client, text, []);
      continue;
    }
    const seen = writes.findLast((write) => write.zxid <= zxid)?.clock;
    const answered = logEvent(hostOf(server), `answers at zxid ${formatZxid(zxid)}: ${f} ${key}`, [
      requestClocks.get(operation),
      seen,
    ]);
    if (!writes.some((write) => write.zxid === zxid)) {
      writes.push({ zxid, clock: answered });
      writes.sort((one, other) => one.zxid - other.zxid);
    }
    logEvent(client, text, [answered]);
  }
  return `${lines.join("\n")}\n`;
}

/** A name without spaces. */
function hostOf(name: string): string {
  return name.replaceAll(/\s+/g, "_");
}
