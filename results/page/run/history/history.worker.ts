import { messageOf } from "../../../../model/errors.ts";
import { type Event, HistoryLines } from "../../../../model/history/index.ts";
import { isRecord } from "../../../../model/json.ts";
import { HistoryIntake } from "../../../columns/history-intake.ts";
import { type ElectionOptions, withImpliedClaims } from "../../../../checkers/applications/index.ts";
import type { Finding } from "../../../../model/index.ts";
import { electionStoryboard, type Storyboard } from "../../../election/index.ts";
import { ObservedTree } from "../tree/from-history.ts";
import { FileParts } from "./file-parts.ts";
import { findText } from "./find-text.ts";
import type { WorkerResponse, WorkerRequest } from "./worker-messages.ts";

/** Reads a history in a worker, so that the page stays responsive. */
const intake = new HistoryIntake("history.jsonl");
let file: FileParts | undefined;
let address = "";

/** How often to report progress to the page. */
const progressBytes = 16 << 20;

async function readMore(isGrowing: boolean): Promise<WorkerResponse> {
  const from = intake.bytes;
  const headers = from === 0 ? {} : { range: `bytes=${from}-` };
  const response = await fetch(address, { headers, cache: "no-cache" });
  if (!response.ok && response.status !== 416) {
    throw new Error(
      response.status === 404
        ? "This run has no history."
        : `The server responds with status ${response.status}.`,
    );
  }
  if (response.ok && response.body !== null) {
    // A server without range requests sends everything again.
    let skip = from > 0 && response.status === 200 ? from : 0;
    let reportedBytes = from;
    const reader = response.body.getReader();
    for (;;) {
      const { done, value } = await reader.read();
      if (done) break;
      const fresh = value.subarray(Math.min(skip, value.length));
      skip -= value.length - fresh.length;
      intake.write(fresh);
      if (intake.bytes - reportedBytes < progressBytes) continue;
      reportedBytes = intake.bytes;
      postMessage({ number: -1, progress: reportedBytes } satisfies WorkerResponse);
    }
  }
  if (!isGrowing) intake.finish();
  return { number: 0, history: intake.history };
}

/** Reads the lines that begin at these bytes. Nearby lines are read together. */
async function eventsAt(positions: readonly number[]): Promise<readonly (Event | string)[]> {
  const found = new Map<number, Event | string>();
  const ascending = [...new Set(positions)].sort((a, b) => a - b);
  for (let at = 0; at < ascending.length;) {
    const first = ascending[at]!;
    let last = at;
    while (last + 1 < ascending.length && ascending[last + 1]! - ascending[last]! < 1 << 16) last++;
    const bytes = await file!.read(first, ascending[last]! - first + 1);
    for (; at <= last; at++) {
      const start = ascending[at]!;
      const end = bytes.indexOf(10, start - first);
      found.set(start, parseEvent(end === -1 ? await file!.line(start) : bytes.subarray(start - first, end)));
    }
  }
  return positions.map((position) => found.get(position) ?? "");
}

/**
 * Reads the responses once more, because the columns do not hold them. It stops at a line that cannot be
 * read.
 */
async function forEachEvent(take: (event: Event) => void): Promise<void> {
  const lines = new HistoryLines({ file: "history.jsonl", isLenient: true }, { take });
  const reader = (await fetch(address, { cache: "no-cache" })).body!.getReader();
  try {
    for (;;) {
      const { done, value } = await reader.read();
      if (done) break;
      lines.write(value);
    }
  } catch {
    void reader.cancel();
  }
}

async function readTree(): Promise<Pick<ObservedTree, "changes" | "watches">> {
  const observed = new ObservedTree();
  await forEachEvent((event) => observed.take(event));
  return { changes: observed.changes, watches: observed.watches };
}

/** How many events before a finding can explain it. A whole nightly run does not fit into a browser. */
const contextMax = 200_000;

async function readWithClaims(application: ElectionOptions): Promise<readonly Event[]> {
  const events: Event[] = [];
  await forEachEvent((event) => events.push(event));
  return withImpliedClaims(events, application);
}

async function readStoryboard(
  finding: Finding,
  application: ElectionOptions | undefined,
): Promise<Storyboard> {
  if (application !== undefined) return electionStoryboard(await readWithClaims(application), finding);
  const first = finding.events[0]! - contextMax;
  const last = finding.events.at(-1)!;
  const events: Event[] = [];
  await forEachEvent((event) => {
    if (event.f === "session" || (event.index >= first && event.index <= last)) events.push(event);
  });
  return electionStoryboard(events, finding);
}

/** Invalid UTF-8 becomes "\ufffd". A line that is not valid JSON stays text. */
function parseEvent(line: Uint8Array): Event | string {
  const text = new TextDecoder().decode(line);
  try {
    return JSON.parse(text) as Event;
  } catch {
    return text;
  }
}

async function handleRequest(request: WorkerRequest): Promise<WorkerResponse> {
  switch (request.kind) {
    case "open":
      address = typeof request.source === "string" ? request.source : URL.createObjectURL(request.source);
      file = new FileParts(address);
      return { number: 0, isOpen: true };
    case "more":
      return readMore(request.isGrowing);
    case "events":
      return { number: 0, events: await eventsAt(request.positions) };
    case "tree":
      return { number: 0, tree: await readTree() };
    case "storyboard":
      return { number: 0, storyboard: await readStoryboard(request.finding, request.application) };
    case "claims": {
      const events = await readWithClaims(request.application);
      return {
        number: 0,
        claims: events.filter(({ process }) => /^(?:client|program)-/.test(String(process))),
      };
    }
    case "find":
      return { number: 0, rows: await findText(address, request.text, request.lines) };
  }
}

let last: Promise<void> = Promise.resolve();
addEventListener("message", ({ data }: MessageEvent<WorkerRequest>) => {
  last = handleAfter(last, data);
});

/** Handle requests one at a time, because reading changes the data that the others use. */
async function handleAfter(before: Promise<void>, request: WorkerRequest): Promise<void> {
  await before;
  const { number } = request;
  try {
    const response = await handleRequest(request);
    postMessage(
      { ...response, number },
      { transfer: "history" in response ? buffersOf(response.history) : [] },
    );
  } catch (error) {
    const failure = messageOf(error);
    postMessage({ number, failure } satisfies WorkerResponse);
  }
}

function buffersOf(part: object): ArrayBuffer[] {
  return Object.values(part).flatMap((value: unknown) => {
    if (ArrayBuffer.isView(value)) return [value.buffer as ArrayBuffer];
    return isRecord(value) ? buffersOf(value) : [];
  });
}
