import { nameOfClient } from "../../../../model/history/index.ts";
import { formatZxid } from "../../../../model/zxid.ts";
import type { SeenOperation } from "./seen-operations.ts";
import { unknownZxid } from "../../../columns/operation-table.ts";

/** A vector clock: for each host, how many of its events have happened. A host is a client or a server. */
type Clock = ReadonlyMap<string, number>;

/**
 * The operations as a log with vector clocks, for ShiViz (Beschastnikh et al., CACM 2016). A client's request
 * happens before the server's response, and that before the client gets it. A response with a zxid also
 * happens after the last write up to that zxid, on whatever server: this is how a write reaches other
 * clients.
 */
export function shivizLog(operations: readonly SeenOperation[]): string {
  const log = new VectorClockLog();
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
      requestClocks.set(operation, log.append(client, `${f} ${key}`, []));
      continue;
    }
    if (server === "" || zxid === unknownZxid) {
      log.append(client, text, []);
      continue;
    }
    const lastWrite = writes.findLast((write) => write.zxid <= zxid)?.clock;
    const answered = log.append(hostOf(server), `answers at zxid ${formatZxid(zxid)}: ${f} ${key}`, [
      requestClocks.get(operation),
      lastWrite,
    ]);
    if (!writes.some((write) => write.zxid === zxid)) {
      writes.push({ zxid, clock: answered });
      writes.sort((one, other) => one.zxid - other.zxid);
    }
    log.append(client, text, [answered]);
  }
  return log.text;
}

/** A log in ShiViz's format. Each event has two lines: its host with its vector clock, and its text. */
class VectorClockLog {
  /** The clock of each host's last event. */
  readonly #clocks = new Map<string, Clock>();
  readonly #lines: string[] = [];

  /** Logs an event that happens after the host's last event and after `causes`, and returns its clock. */
  append(host: string, text: string, causes: readonly (Clock | undefined)[]): Clock {
    const previous = this.#clocks.get(host);
    const clock = new Map<string, number>(previous);
    for (const cause of causes) {
      for (const [name, count] of cause ?? []) clock.set(name, Math.max(clock.get(name) ?? 0, count));
    }
    clock.set(host, (previous?.get(host) ?? 0) + 1);
    this.#clocks.set(host, clock);
    this.#lines.push(`${host} ${JSON.stringify(Object.fromEntries(clock))}`, text.replaceAll(/\s+/g, " "));
    return clock;
  }

  get text(): string {
    return `${this.#lines.join("\n")}\n`;
  }
}

/** A name without spaces. */
function hostOf(name: string): string {
  return name.replaceAll(/\s+/g, "_");
}
