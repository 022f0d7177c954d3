/* Reads a history in a worker, so that the page stays responsive. history-file.ts is the other end. */
import { messageOf } from "../../../../model/errors.ts";
import { type Event, HistoryLines } from "../../../../model/history/index.ts";
import { isRecord } from "../../../../model/json.ts";
import { HistoryIntake } from "../../../columns/history-intake.ts";
import {
  type ElectionOptions,
  withImpliedClaims,
} from "../../../../checkers/histories/applications/index.ts";
import type { Finding } from "../../../../model/index.ts";
import { electionStoryboard, type Storyboard } from "../../../election/index.ts";
import { ObservedTree } from "../tree/from-history.ts";
import { chunksOf, FileParts, rangeStatus, parseEvent } from "./file-parts.ts";
import { findText } from "./find-text.ts";
import type { NumberedRequest, WorkerResponse, WorkerRequest, WorkerResult } from "./worker-messages.ts";

const intake = new HistoryIntake("history.jsonl");
// The first request, "open", sets these two.
let file: FileParts;
let address: string;

/** How often to report progress to the page. */
const progressBytes = 16 * 2 ** 20;

/** Gives the intake the bytes that it does not have yet. */
async function readMore(): Promise<void> {
  const from = intake.bytes;
  const headers = from === 0 ? {} : { range: `bytes=${from}-` };
  const response = await fetch(address, { headers, cache: "no-cache" });
  // The file has not grown since the last read.
  if (response.status === rangeStatus.beyondTheEnd) return;
  if (response.status === 404) throw new Error("This run has no history.");
  if (!response.ok) throw new Error(`The server responds with status ${response.status}.`);

  // A server without range requests sends everything again. The known bytes are skipped, over several chunks
  // if necessary.
  let skip = response.status === rangeStatus.partialContent ? 0 : from;
  let reportedBytes = from;
  for await (const chunk of chunksOf(response)) {
    intake.write(chunk.subarray(skip));
    skip = Math.max(0, skip - chunk.length);
    if (intake.bytes - reportedBytes < progressBytes) continue;
    reportedBytes = intake.bytes;
    postMessage({ progress: reportedBytes } satisfies WorkerResponse);
  }
}

async function eventsAt(positions: readonly number[]): Promise<readonly (Event | string)[]> {
  const lines = await file.lines(positions);
  return positions.map((position) => parseEvent(lines.get(position)!));
}

/** Reads the file once more, because the columns do not hold the responses. */
async function forEachEvent(take: (event: Event) => void): Promise<void> {
  const lines = new HistoryLines({ file: "history.jsonl", isLenient: true }, take);
  const response = await fetch(address, { cache: "no-cache" });
  if (!response.ok) throw new Error(`The server responds with status ${response.status}.`);
  try {
    for await (const chunk of chunksOf(response)) lines.write(chunk);
  } catch {
    // Like the timeline, use the events before a line that cannot be read.
  }
}

async function readTree(): Promise<Pick<ObservedTree, "changes" | "watches">> {
  const observed = new ObservedTree();
  await forEachEvent((event) => observed.applyEvent(event));
  return { changes: observed.changes, watches: observed.watches };
}

/** How many events before a finding can explain it. A whole nightly run does not fit into a browser. */
const contextMax = 200_000;

/** An application does not record when it leads. This adds such *claims*, as inferred from its requests. */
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
    // Events of the kind "session" say which client has a session, so all of them are needed.
    if (event.f === "session" || (event.index >= first && event.index <= last)) events.push(event);
  });
  return electionStoryboard(events, finding);
}

async function handleRequest(request: WorkerRequest): Promise<WorkerResult> {
  switch (request.kind) {
    case "open":
      address = typeof request.source === "string" ? request.source : URL.createObjectURL(request.source);
      file = new FileParts(address);
      return { isOpen: true };
    case "more":
      await readMore();
      // In a growing file, an incomplete last line is not torn: its rest is still to come.
      if (!request.isGrowing) intake.finish();
      return { history: intake.history };
    case "events":
      return { events: await eventsAt(request.positions) };

    case "tree":
      return { tree: await readTree() };
    case "storyboard":
      return { storyboard: await readStoryboard(request.finding, request.application) };
    case "claims": {
      const events = await readWithClaims(request.application);
      return { claims: events.filter(({ process }) => /^(?:client|program)-/.test(String(process))) };
    }
    case "find":
      return { lines: await findText(address, request.sought) };
  }
}

/**
 * Resolves when all requests so far are answered. It never rejects, as `handleAfter` reports each failure.
 */
let queue: Promise<void> = Promise.resolve();
addEventListener("message", ({ data }: MessageEvent<NumberedRequest>) => {
  queue = handleAfter(queue, data);
});

/** Handles requests one at a time, because reading changes the data that the others use. */
async function handleAfter(before: Promise<void>, request: NumberedRequest): Promise<void> {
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

/** The memory of all columns, which the page can take over without a copy. */
function buffersOf(part: object): ArrayBuffer[] {
  return Object.values(part).flatMap((value: unknown) => {
    if (ArrayBuffer.isView(value)) return [value.buffer as ArrayBuffer];
    return isRecord(value) ? buffersOf(value) : [];
  });
}
