import { ProtocolError } from "../protocol/index.ts";
import { PacketReader } from "./packets.ts";
import { parseSegment } from "./segments.ts";

/** When some files were captured, and the addresses with ports in them. */
export interface CaptureSpan {
  readonly files: string[];
  readonly ends: Set<string>;
  fromUs: number;
  toUs: number;
}

const endsMax = 20_000;
/** The packets of several interfaces are not quite in order. */
const disorderUs = 1000;

/** Reads a file up to its end, or up to damage. */
export async function spanOf(file: string, chunks: AsyncIterable<Uint8Array>): Promise<CaptureSpan> {
  const span = { files: [file], ends: new Set<string>(), fromUs: Infinity, toUs: -Infinity };
  const packets = new PacketReader((packet) => {
    span.fromUs = Math.min(span.fromUs, packet.timeUs);
    span.toUs = Math.max(span.toUs, packet.timeUs);
    const segment = span.ends.size < endsMax ? parseSegment(packet) : undefined;
    if (segment !== undefined) span.ends.add(segment.from).add(segment.to);
  });
  try {
    for await (const chunk of chunks) packets.write(chunk);
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
  }
  return span;
}

/**
 * Groups files into captures. A file continues the capture that ended before it and shares most ends of
 * connections with it. Files without any go last into the first capture, so that they add no clock.
 */
export function joinRotated(spans: readonly CaptureSpan[]): readonly (readonly string[])[] {
  const captures: CaptureSpan[] = [];
  const usedSpans = spans.filter(({ ends }) => ends.size > 0);
  for (const span of usedSpans.sort((a, b) => a.fromUs - b.fromUs || a.toUs - b.toUs)) {
    const shared = ({ ends }: CaptureSpan): number => [...span.ends].filter((end) => ends.has(end)).length;
    const [before] = captures
      .filter((each) => each.toUs <= span.fromUs + disorderUs && shared(each) > 0)
      .sort((a, b) => shared(b) - shared(a));
    if (before === undefined) captures.push(span);
    else {
      before.files.push(...span.files);
      before.toUs = span.toUs;
      for (const end of span.ends) before.ends.add(end);
    }
  }
  const [first = [], ...others] = captures.map(({ files }) => files);
  const quiet = spans.flatMap(({ ends, files }) => (ends.size === 0 ? files : []));
  return [[...first, ...quiet], ...others].filter((files) => files.length > 0);
}
