import { closeSync, openSync, readSync } from "node:fs";
import { StringDecoder } from "node:string_decoder";
import { readMessages, type MessageEvent } from "../../model/index.ts";
import { LineBuffer } from "./lines.ts";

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
  const file = openSync(path, "r");
  try {
    const bytes = Buffer.allocUnsafe(chunkBytes);
    const decoder = new StringDecoder("utf8");
    const lines = new LineBuffer();
    for (let count = readSync(file, bytes); count > 0; count = readSync(file, bytes)) {
      for (const event of readMessages(lines.add(decoder.write(bytes.subarray(0, count))))) {
        if (!skipped.includes(event.type)) events.push(event);
      }
    }
  } finally {
    closeSync(file);
  }
  return events;
}
