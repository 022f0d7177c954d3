import { mkdirSync } from "node:fs";
import { CaptureWriter } from "../../../clusters/capture/testing/index.ts";
import { logFile, snapshotFile } from "../../../clusters/protocol/disk/testing/index.ts";
import { stat } from "../../../clusters/testing/index.ts";
import {
  type EventDraft,
  type Transaction,
  encodeEvent,
  encodeHeader,
  sessionEventDraft,
  watchEventDraft,
  znodeCompletion,
  znodeInvocation,
} from "../../../model/index.ts";
import { disksOf, emptyEnsemble } from "../../commands/diagnose/testing/index.ts";
import { file, fileInPieces } from "./row.ts";
import { Traffic, sessionOf } from "./traffic.ts";

/* The same traffic as a history, as a capture, and on the servers' disks. */

export type Load = (traffic: Traffic) => void;

export interface HistoryOptions {
  readonly isPartial?: boolean;
  readonly change?: (event: EventDraft) => EventDraft;
}

export function historyFile(
  load: Load,
  { isPartial = false, change = (event) => event }: HistoryOptions = {},
): string {
  return fileInPieces("history.jsonl", (write) => {
    write(encodeHeader(isPartial ? { hasOneClock: true } : undefined, { as: "zookeeper" }));
    const processes = new Map<number, number>();
    let [index, nextProcess] = [0, 0];
    const record = (draft: EventDraft): void =>
      write(encodeEvent({ index, time: 1000 * index++, ...change(draft) }));
    const at = (client: number): { session: string; server: string } => ({
      session: sessionOf(client),
      server: "s1",
    });
    load(
      new Traffic({
        connect(client, _, timeoutMs) {
          processes.set(client, nextProcess);
          const origin = { ...at(client), process: nextProcess++ };
          record(sessionEventDraft({ f: "connect", ...origin, timeoutMs, lastZxidSeen: 0, resumed: false }));
        },
        request: (client, _, request) =>
          record({ ...znodeInvocation(processes.get(client)!, request), ...at(client) }),
        respond(client, xid, request, response) {
          const outcome = response
            ? ({ outcome: "answered", xid, response } as const)
            : ({ outcome: "unknown", xid, reason: "timeout" } as const);
          record(znodeCompletion(processes.get(client)!, request, outcome, at(client)));
          if (response === undefined) processes.set(client, nextProcess++);
        },
        notify: (client, event) =>
          record(watchEventDraft(event, { ...at(client), process: processes.get(client)! })),
      }),
    );
  });
}

export function captureFile(load: Load): string {
  return fileInPieces("capture.pcap", (write) => load(new Traffic(new CaptureWriter(write))));
}

/** The data directories of three servers that agree. */
export function diskFolders(load: Load, transactionsPerLog = 100_000): readonly string[] {
  const log: Transaction[] = [];
  load(new Traffic({ commit: (transaction) => log.push(transaction) }));
  const empty = { ...stat, czxid: 0, mzxid: 0, pzxid: 0 };
  const nodes = ["", "/zookeeper", "/zookeeper/config", "/zookeeper/quota"].map((path) => ({
    path,
    data: "",
    stat: empty,
  }));
  const files = new Map<string, string | Buffer>([
    ["currentEpoch", "1"],
    ["acceptedEpoch", "1"],
    ["snapshot.0", snapshotFile({ sessions: new Map(), nodes })],
  ]);
  for (let at = 0; at < log.length; at += transactionsPerLog)
    files.set(`log.${log[at]!.header.zxid.toString(16)}`, logFile(log.slice(at, at + transactionsPerLog)));
  const disks = disksOf(emptyEnsemble("."));
  for (const disk of disks) {
    mkdirSync(`${disk}/version-2`);
    for (const [name, content] of files) file(`${disk}/version-2/${name}`, content);
  }
  return disks;
}
