import { InputError } from "../errors.ts";
import { uniqueString } from "../json.ts";

/**
 * The packets of port 2888 by their number in ZooKeeper's `Leader`, and the two kinds of message of port
 * 3888.
 */
export const messageTypes = [
  "REQUEST",
  "PROPOSAL",
  "ACK",
  "COMMIT",
  "PING",
  "REVALIDATE",
  "SYNC",
  "INFORM",
  "COMMITANDACTIVATE",
  "NEWLEADER",
  "FOLLOWERINFO",
  "UPTODATE",
  "DIFF",
  "TRUNC",
  "SNAP",
  "OBSERVERINFO",
  "LEADERINFO",
  "ACKEPOCH",
  "INFORMANDACTIVATE",
  "GREETING",
  "NOTIFICATION",
] as const;

export type MessageType = (typeof messageTypes)[number];

/** What happened to a message, or to the connection that carries it. */
const messageActions = ["pass", "hold", "drop", "cut", "open", "close", "undecoded"] as const;

export type MessageAction = (typeof messageActions)[number];

/**
 * Something that happened between two servers.
 *
 * A held message is reported twice: when it is held and when it passes. Messages behind it are reported only
 * when they pass.
 */
export interface MessageEvent {
  /** Milliseconds on the host's monotonic clock, which all servers of one host share. */
  readonly timeMs: number;
  readonly action: MessageAction;
  /** Servers by number; 0 for an address that belongs to no server. */
  readonly from: number;
  readonly to: number;
  readonly port: 2888 | 3888;
  /** Names the connection. */
  readonly link: string;
  /**
   * The message's place in its direction of the connection, from 1. An event about a message has `position`,
   * `type` and `zxid`. An event about the connection has none of the three.
   */
  readonly position?: number;
  readonly type?: MessageType;
  /** Hexadecimal, without 0x. */
  readonly zxid?: string;
  /**
   * What else is known: `session`, `cxid`, `op` and `checksum` of a transaction; `epoch`; a notification's
   * `state`, `leader`, `round`.
   */
  readonly details?: Readonly<Record<string, string>> | undefined;
}

/** Time, action, servers, port and link: "1520.250 pass 1>2 2888 2.1". */
const eventPattern =
  /(?<time>\d+\.\d+) (?<action>[a-z]+) (?<from>\d+)>(?<to>\d+) (?<port>2888|3888) (?<link>\d+\.\d+)/;
/** Position, type, zxid and any details: "7 PROPOSAL 100000003 cxid=4". */
const messagePattern = /(?<position>\d+) (?<type>[A-Z]+) (?<zxid>[0-9a-f]+)(?<details>(?: [a-z]+=\S+)*)/;
/** An event, followed by a message, by other text that is ignored, or by nothing. */
const linePattern = new RegExp(`^${eventPattern.source}(?: ${messagePattern.source}| .*)?$`);

/** The groups of `linePattern`. Those of `messagePattern` match all together, or not at all. */
type LineGroups = EventGroups & (MessageGroups | { readonly position: undefined });
type EventGroups = Readonly<Record<"time" | "action" | "from" | "to" | "port" | "link", string>>;
type MessageGroups = Readonly<Record<"position" | "type" | "zxid" | "details", string>>;

/** Writes an event as one line, such as "1520.250 pass 1>2 2888 2.1 7 COMMIT 100000003". */
export function formatMessageLine({
  timeMs,
  action,
  from,
  to,
  port,
  link,
  position,
  type,
  zxid,
  details,
}: MessageEvent): string {
  let line = `${timeMs.toFixed(3)} ${action} ${from}>${to} ${port} ${link}`;
  if (position !== undefined) line += ` ${position} ${type} ${zxid}`;
  for (const name in details) line += ` ${name}=${details[name]}`;
  return line;
}

/** What the lines of a record repeat. A transaction has six messages or more, so sharing halves their memory. */
type Repeated = {
  readonly texts: Map<string, string>;
  readonly details: Map<string, MessageEvent["details"]>;
};

/** The inverse of `formatMessageLine`. Throws InputError for any other line. */
export function parseMessageLine(line: string): MessageEvent {
  return parseLine(line, { texts: new Map(), details: new Map() });
}

function parseLine(line: string, repeated: Repeated): MessageEvent {
  const groups = linePattern.exec(line)?.groups as LineGroups | undefined;
  if (groups === undefined) {
    throw new InputError(`not a recorded message: ${line.slice(0, 80)}`, "was the file cut or edited?");
  }
  // A part of a string would keep all of it in memory.
  const text = (part: string): string => repeated.texts.getOrInsertComputed(part, uniqueString);
  const [timeMs, from, to] = [Number(groups.time), Number(groups.from), Number(groups.to)];
  const [action, link] = [text(groups.action) as MessageAction, text(groups.link)];
  const port = Number(groups.port) as 2888 | 3888;
  if (groups.position === undefined) return { timeMs, action, from, to, port, link };

  // Unlike a spread, a literal has all its fields in one piece of memory.
  const [position, type, zxid] = [
    Number(groups.position),
    text(groups.type) as MessageType,
    text(groups.zxid),
  ];
  if (groups.details === "") return { timeMs, action, from, to, port, link, position, type, zxid };
  const details = repeated.details.getOrInsertComputed(groups.details, (all) =>
    Object.fromEntries(all.matchAll(/ ([a-z]+)=(\S+)/g).map(([, name, value]) => [name, text(value!)])),
  );
  return { timeMs, action, from, to, port, link, position, type, zxid, details };
}

/**
 * Reads recorded messages. Skips a last line that was cut off when its writer ended, and the lines "rules ID"
 * with which the relay confirms new rules.
 */
export function readMessages(text: string): readonly MessageEvent[] {
  const end = text.lastIndexOf("\n") + 1;
  const repeated: Repeated = { texts: new Map(), details: new Map() };
  return text
    .slice(0, end)
    .split("\n")
    .filter((line) => line !== "" && !line.startsWith("rules "))
    .map((line) => parseLine(line, repeated));
}
