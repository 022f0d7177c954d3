import { ProtocolError } from "../protocol/index.ts";
import { PacketReader } from "./packets.ts";
import { parseSegment } from "./segments.ts";

/*
 * tcpdump can *rotate* its output: it closes one file and continues in the next. Such files are one capture,
 * with one clock, and connections continue from file to file. Files from other hosts are other captures.
 * This file tells them apart by the times and addresses of their packets.
 */

/** What is known of one file, or of the files of one capture. */
export interface CaptureSpan {
  readonly files: string[];
  /** The sources and destinations of its TCP segments, such as "10.0.0.1:2181". */
  readonly endpoints: Set<string>;
  /** The times of its earliest and its latest packet, in µs since 1970. */
  fromUs: number;
  toUs: number;
}

const endpointsMax = 20_000;
/** The packets of several interfaces are not quite in order. */
const disorderUs = 1000;

/** Reads a file up to its end, or up to damage. */
export async function spanOf(file: string, chunks: AsyncIterable<Uint8Array>): Promise<CaptureSpan> {
  const span = { files: [file], endpoints: new Set<string>(), fromUs: Infinity, toUs: -Infinity };
  const packets = new PacketReader((packet) => {
    span.fromUs = Math.min(span.fromUs, packet.timeUs);
    span.toUs = Math.max(span.toUs, packet.timeUs);
    const segment = span.endpoints.size < endpointsMax ? parseSegment(packet) : undefined;
    if (typeof segment === "object") span.endpoints.add(segment.from).add(segment.to);
  });
  try {
    for await (const chunk of chunks) packets.write(chunk);
    packets.flush();
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
  }
  return span;
}

/** Groups files into captures. Returns the files of each capture, the oldest first. */
export function joinRotated(spans: readonly CaptureSpan[]): readonly (readonly string[])[] {
  const withSegments = spans.filter(({ endpoints }) => endpoints.size > 0);
  const withoutSegments = spans.filter(({ endpoints }) => endpoints.size === 0);

  const captures: CaptureSpan[] = [];
  for (const span of withSegments.toSorted((a, b) => a.fromUs - b.fromUs || a.toUs - b.toUs)) {
    const capture = captureContinuedBy(span, captures);
    if (capture === undefined) captures.push(span);
    else extend(capture, span);
  }

  // A file without segments goes to the end of the first capture. As a capture of its own, it would count as
  // another host with another clock.
  const [first = [], ...others] = captures.map(({ files }) => files);
  const emptyFiles = withoutSegments.flatMap(({ files }) => files);
  return [[...first, ...emptyFiles], ...others].filter((files) => files.length > 0);
}

/** Of the captures that ended before the span began: the one that shares most endpoints with it. */
function captureContinuedBy(span: CaptureSpan, captures: readonly CaptureSpan[]): CaptureSpan | undefined {
  const sharedCount = (capture: CaptureSpan): number =>
    [...span.endpoints].filter((endpoint) => capture.endpoints.has(endpoint)).length;
  const candidates = captures.filter(
    (capture) => capture.toUs <= span.fromUs + disorderUs && sharedCount(capture) > 0,
  );
  return candidates.toSorted((a, b) => sharedCount(b) - sharedCount(a))[0];
}

function extend(capture: CaptureSpan, next: CaptureSpan): void {
  capture.files.push(...next.files);
  capture.toUs = next.toUs;
  for (const endpoint of next.endpoints) capture.endpoints.add(endpoint);
}
