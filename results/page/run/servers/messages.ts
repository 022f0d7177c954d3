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
    // A message without a zxid has 0 or -1 in that field.
    const hasZxid = zxid !== undefined && zxid !== "0" && zxid !== "ffffffffffffffff";
    const number = Number(`0x${zxid ?? 0}`);
    if (hasZxid) facts.unshift(formatZxid(number));
    const label = [type, ...facts].join(" ");
    return [{ timeNs: at(timeMs), from: nameOf(from), to: nameOf(to), type, zxid: number, label }];
  });
  return messages.toSorted((one, other) => one.timeNs - other.timeNs);
}
