import { closeSync, openSync, readSync } from "node:fs";
import { LineSplitter, readMessages, type MessageEvent } from "../../model/index.ts";

const chunkBytes = 1 << 18;

/**
 * Reads the record of a run's messages, by default without pings and forwarded requests, which say nothing
 * about the protocol's state. A last line that was cut off by a kill is left out. Throws InputError for any
 * other line that is not a message.
 */
export function readMessageRecord(
  path: string,
  skipped: readonly MessageEvent["type"][] = ["PING", "REQUEST"],
): readonly MessageEvent[] {
  const events: MessageEvent[] = [];
  const decoder = new TextDecoder();
  const splitter = new LineSplitter(Infinity, {
    lines(bytes) {
      for (const event of readMessages(`${decoder.decode(bytes)}\n`))
        if (!skipped.includes(event.type)) events.push(event);
    },
    tooLong() {},
  });
  const file = openSync(path, "r");
  try {
    const bytes = Buffer.allocUnsafe(chunkBytes);
    for (let count = readSync(file, bytes); count > 0; count = readSync(file, bytes))
      splitter.write(bytes.subarray(0, count));
  } finally {
    closeSync(file);
  }
  return events;
}
