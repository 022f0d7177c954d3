import type { EpisodeFindingKind } from "../findings/index.ts";
import { isRecord } from "../json.ts";
import { type Zxid, describeZxid } from "../zookeeper/zxid.ts";
import { type Words, inWordsOf } from "./data.ts";
import type { Id } from "./history.ts";
import { type Packet, type StatedVote, describeNotification, describePacket } from "./messages.ts";
import type { DiskStepFault, Gate } from "./tested-server.ts";

/**
 * What a server does or holds, or what it should. Zxids are those of the model. A `value` quotes something that
 * changes with the moves, such as the bytes of a field.
 */
export type Conduct = Readonly<Step | Message | Content>;

/** What its threads come to. */
type Step =
  | { kind: "nothing" | "running" | "service" | "term-end" | "tick-end" | "release" }
  | { kind: "more-votes" | "election-end" | "new-election" | "handler" | "next-packet" }
  | { kind: "wait"; of: "epochs" | "promises" | "acks" }
  | { kind: "gate"; gate: Gate }
  | { kind: "proposed" | "applied" | "logged"; zxid: Zxid }
  | { kind: "touched"; value: string }
  | { kind: "port"; port: string }
  | { kind: "connection"; port: string; peer: Id }
  | { kind: "command"; command: string }
  | { kind: "restart"; fault: DiskStepFault }
  | { kind: "exit"; exception: string | undefined; value: string };

type Message =
  | {
      kind:
        | "sync"
        | "any-vote"
        | "handshake"
        | "disconnect"
        | "any-response"
        | "other-response"
        | "no-response";
    }
  | { kind: "packet"; packet: Packet }
  | { kind: "sync-start"; packet: Packet; learnerZxid: Zxid }
  | { kind: "keeps" | "committed"; zxid: Zxid }
  | { kind: "vote"; vote: StatedVote; peer?: Id }
  | { kind: "greeting"; peer: Id }
  | { kind: "response"; op: string }
  | { kind: "read"; least?: Zxid; zxid: Zxid }
  | { kind: "sent"; from: Id; to: Id; message: Conduct; version?: Zxid };

type Content =
  | { kind: "nothing-more" | "valid" | "known-zxid" | "no-record" }
  | { kind: "files"; acceptedEpoch: number; currentEpoch: number; least?: Zxid; zxid: Zxid }
  | { kind: "file"; type: string; value: string }
  | { kind: "record"; zxid: Zxid; previous?: Zxid }
  | { kind: "snapshot"; zxid: Zxid }
  | { kind: "field"; of: Conduct; field: string; value: string }
  | { kind: "entry"; of?: Conduct; type: "session" | "znode"; name: string; value: string }
  | { kind: "no-entry"; of?: Conduct; type: "session" | "znode"; name: string }
  | { kind: "value" | "zxid" | "unreadable" | "damaged-record"; value: string };

const range = (least: Zxid | undefined, zxid: Zxid): string =>
  `${least === undefined ? "" : `${describeZxid(least)} to `}${describeZxid(zxid)}`;

const giving = (of: Conduct | undefined): string => (of ? `${describeConduct(of)}, which gives ` : "");

const words: Words<Conduct> = {
  nothing: () => "nothing",
  running: () => "a running server",
  service: () => "the start of its service",
  "term-end": () => "the end of its term",
  "tick-end": () => "the end of a tick",
  release: () => "the end of what was held",
  "more-votes": () => "a wait for more votes",
  "election-end": () => "the end of its election",
  "new-election": () => "a new start of its election",
  handler: () => "a handler for the new connection",
  "next-packet": () => "a read of the next packet",
  wait: ({ of }) => `a wait for a quorum of ${of}`,
  gate: ({ gate }) => `an attempt to ${gate} a transaction`,
  proposed: ({ zxid }) => `the proposal of ${describeZxid(zxid)}`,
  applied: ({ zxid }) => `the application of ${describeZxid(zxid)}`,
  logged: ({ zxid }) => `a synced record of ${describeZxid(zxid)}`,
  touched: ({ value }) => `a new timeout for the session ${value}`,
  port: ({ port }) => `an open ${port} port`,
  connection: ({ port, peer }) => `a connection to the ${port} port of s${peer}`,
  command: ({ command }) => `the end of '${command}'`,
  restart: ({ fault }) => `a restart after a ${fault}`,
  exit: ({ value }) => value,

  sync: () => "DIFF, TRUNC or SNAP",
  "any-vote": () => "a vote",
  handshake: () => "the response to a handshake",
  disconnect: () => "the end of its client's connection",
  "any-response": () => "a response",
  "other-response": () => "the response to another request",
  "no-response": () => "none before its request is committed and applied",
  packet: ({ packet }) => describePacket(packet),
  "sync-start": ({ packet, learnerZxid }) =>
    `${describePacket(packet)} for a learner with ${describeZxid(learnerZxid)}`,
  keeps: ({ zxid }) => `one that keeps the committed ${describeZxid(zxid)}`,
  committed: ({ zxid }) => `a committed zxid, up to ${describeZxid(zxid)}`,
  vote: ({ vote, peer }) => `${describeNotification(vote)}${peer === undefined ? "" : `, for s${peer}`}`,
  greeting: ({ peer }) => `a greeting for s${peer}`,
  response: ({ op }) => `the response to ${op}`,
  read: ({ least, zxid }) => `a read that shows ${range(least, zxid)}`,
  sent({ from, to, message, version }) {
    const configuration = version === undefined ? "" : ` with the configuration ${describeZxid(version)}`;
    return `s${from}>s${to} ${describeConduct(message)}${configuration}`;
  },

  "nothing-more": () => "nothing more",
  valid: () => "what can be read",
  "known-zxid": () => "a zxid that exists",
  "no-record": () => "no such record",
  files: ({ acceptedEpoch, currentEpoch, least, zxid }) =>
    `${range(least, zxid)} with the accepted epoch ${acceptedEpoch} and the current epoch ${currentEpoch}`,
  file: ({ type, value }) => `the file ${type}.${value}`,
  record: ({ zxid, previous }) =>
    `the record ${describeZxid(zxid)}${previous === undefined ? "" : ` after ${describeZxid(previous)}`}`,
  snapshot: ({ zxid }) => `the snapshot ${describeZxid(zxid)}`,
  field: ({ of, field, value }) => `${describeConduct(of)} with the ${field} ${value}`,
  entry: ({ of, type, name, value }) => `${giving(of)}${type} ${name} ${value}`,
  "no-entry": ({ of, type, name }) => `${giving(of)}no ${type} ${name}`,
  value: ({ value }) => value,
  zxid: ({ value }) => `the zxid ${value}`,
  unreadable: ({ value }) => `bytes that cannot be read (${value})`,
  "damaged-record": ({ value }) => `a damaged record in ${value}`,
};

export function describeConduct(conduct: Conduct): string {
  return inWordsOf(words, conduct);
}

/** The server has done what the model does not allow, or what its baseline does not do. */
export class Deviation extends Error {
  readonly kind: EpisodeFindingKind;
  readonly seen: Conduct;
  /** Any of these would have been right. */
  readonly expected: readonly Conduct[];
  /** The same two in words. */
  readonly saw: string;
  readonly allowed: string;

  constructor(kind: EpisodeFindingKind, seen: Conduct, ...expected: readonly Conduct[]) {
    const saw = describeConduct(seen);
    const allowed = [...new Set(expected.map(describeConduct))].join(", or ");
    super(`${kind}: ${saw}, in place of ${allowed}`);
    this.kind = kind;
    this.seen = seen;
    this.expected = expected;
    this.saw = saw;
    this.allowed = allowed;
  }
}

/** The server has sent this packet, or has hung up, in place of what is expected. */
export function unexpected(packet: Packet, ...expected: readonly Conduct[]): Deviation {
  const kind = packet.type === "CLOSED" ? "hangs-up" : "wrong-packet";
  return new Deviation(kind, { kind: "packet", packet }, ...expected);
}

/** One field of something that is otherwise expected has another value. */
export function wrongField(
  kind: EpisodeFindingKind,
  of: Conduct,
  field: string,
  [saw, allowed]: readonly [string, string],
): Deviation {
  return new Deviation(kind, { kind: "field", of, field, value: saw }, { kind: "value", value: allowed });
}

/** Like all numbers, these fields change with the moves while the deviation stays the same. */
const incidental: ReadonlySet<string> = new Set(["value", "name", "session", "configuration", "voters"]);

function shapeOf(data: unknown): unknown {
  if (typeof data === "number") return 0;
  if (!isRecord(data)) return data;
  const names = Object.keys(data).filter((name) => !incidental.has(name));
  return names.toSorted().map((name) => [name, shapeOf(data[name])]);
}

/** The same text for the same way of deviating, whatever the zxids, sessions and ids are. */
export function signatureOf({ kind, seen, expected }: Pick<Deviation, "kind" | "seen" | "expected">): string {
  const shapes = [seen, ...expected].map((conduct) => JSON.stringify(shapeOf(conduct)));
  return [kind, shapes[0], ...new Set(shapes.slice(1))].join(" ");
}
