import { serverName } from "../../../../model/server-names.ts";
import { readMessages } from "../../../../model/quorum/index.ts";
import { formatZxid } from "../../../../model/zxid.ts";
import type { Arrow } from "../timeline/bands.ts";

/**
 * The messages that arrived, except pings. A torn last line is left out. `servers` has the run's names for
 * the positions.
 */
export function messagesIn(
  text: string,
  at: (timeMs: number) => number,
  servers: readonly string[] = [],
): readonly Arrow[] {
  const nameOf = (position: number): string => servers[position - 1] ?? serverName(position);
  const messages = readMessages(text).flatMap((message): readonly Arrow[] => {
    const { timeMs, action, from, to, type, zxid, details = {} } = message;
    if (action !== "pass" || type === undefined || type === "PING") return [];
    const facts = Object.entries(details).map(([name, value]) => `${name} ${value}`);
    const label = [
      type,
      ...(zxid === undefined || /^(0|f{16})$/.test(zxid) ? [] : [formatZxid(Number(`0x${zxid}`))]),
      ...facts,
    ].join(" ");
    return [
      { at: at(timeMs), from: nameOf(from), to: nameOf(to), type, zxid: Number(`0x${zxid ?? 0}`), label },
    ];
  });
  return messages.toSorted((one, other) => one.at - other.at);
}
