import { readMessages } from "../../../../model/quorum/index.ts";
import { formatZxid } from "../../../../model/zxid.ts";
import type { Arrow } from "../timeline/bands.ts";

/** The messages that arrived, except pings. A torn last line is left out. */
export function messagesIn(text: string, at: (timeMs: number) => number): readonly Arrow[] {
  const messages = readMessages(text).flatMap((message): readonly Arrow[] => {
    const { timeMs, action, from, to, type, zxid, details = {} } = message;
    if (action !== "pass" || type === undefined || type === "PING") return [];
    const facts = Object.entries(details).map(([name, value]) => `${name} ${value}`);
    const label = [
      type,
      ...(zxid === undefined || /^(0|f{16})$/.test(zxid) ? [] : [formatZxid(Number(`0x${zxid}`))]),
      ...facts,
    ].join(" ");
    return [{ at: at(timeMs), from: `server-${from}`, to: `server-${to}`, label }];
  });
  return messages.toSorted((one, other) => one.at - other.at);
}
