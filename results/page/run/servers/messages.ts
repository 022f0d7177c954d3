import { parseMessageLine } from "../../../../model/quorum/index.ts";
import { formatZxid } from "../../../../model/zxid.ts";
import type { Arrow } from "../timeline/bands.ts";

/** The messages that arrived, except pings. A torn last line is left out. */
export function messagesIn(text: string, at: (timeMs: number) => number): readonly Arrow[] {
  const lines = text.slice(0, text.lastIndexOf("\n")).split("\n");
  const messages = lines.flatMap((line): readonly Arrow[] => {
    if (line === "" || line.includes(" PING ")) return [];
    const { timeMs, action, from, to, type, zxid, details = {} } = parseMessageLine(line);
    if (action !== "pass" || type === undefined) return [];
    const facts = Object.entries(details).map(([name, value]) => `${name} ${value}`);
    const label = [
      type,
      ...(zxid === undefined || zxid === "0" ? [] : [formatZxid(Number(`0x${zxid}`))]),
      ...facts,
    ].join(" ");
    return [{ at: at(timeMs), from: `server-${from}`, to: `server-${to}`, label }];
  });
  return messages.toSorted((one, other) => one.at - other.at);
}
