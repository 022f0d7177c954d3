import { expect, test } from "vitest";
import { Deviation, signatureOf, unexpected, wrongField } from "./deviation.ts";
import { type Packet, closed } from "./messages.ts";

const packet = (type: Packet["type"], zxid: number, more?: Partial<Packet>) =>
  ({ kind: "packet", packet: { type, zxid, ...more } }) as const;
const field = (name: string, zxid: number, value: string): Deviation =>
  wrongField("wrong-field", packet("PROPOSAL", zxid), name, [value, "other"]);
const exit = (exception: string, value: string): Deviation =>
  new Deviation("exits", { kind: "exit", exception, value }, { kind: "running" });
const missing = (type: "session" | "znode", name: string): Deviation =>
  new Deviation("wrong-sync", { kind: "no-entry", type, name }, { kind: "entry", type, name, value: name });

test("deviations have the same signature if, and only if, they are of one group", () => {
  const groups = [
    [unexpected(closed, packet("ACK", 11)), unexpected(closed, packet("ACK", 32))],
    [unexpected(closed, packet("PING", 11)), unexpected(closed, packet("PING", 11, { session: 4 }))],
    [unexpected({ type: "ACK", zxid: 11 }, packet("PING", 11))],
    [unexpected({ type: "SYNC", zxid: 0 }, packet("PING", 11))],
    [field("data", 11, "v1"), field("data", 23, "else")],
    [field("cxid", 11, "1")],
    [exit("IOException", "in /tmp/a"), exit("IOException", "in /tmp/b")],
    [exit("NullPointerException", "in /tmp/a")],
    [missing("znode", "/a"), missing("znode", "/n-0000000002")],
    [missing("session", "0x1")],
  ];
  const signatures = groups.map((group) => [...new Set(group.map(signatureOf))]);
  expect(signatures.map(({ length }) => length)).toEqual(groups.map(() => 1));
  expect(new Set(signatures.flat()).size).toBe(groups.length);
});
