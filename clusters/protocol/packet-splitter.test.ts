import { expect, test } from "vitest";
import { opCode, specialXid } from "./codes.ts";
import { PacketSplitter } from "./packet-splitter.ts";

function frame(xid: number, code: number): Buffer {
  const bytes = Buffer.alloc(12);
  for (const [i, value] of [8, xid, code].entries()) bytes.writeInt32BE(value, 4 * i);
  return bytes;
}

test("names requests, their replies and watch events, however the bytes arrive", () => {
  const splitter = new PacketSplitter();
  const sent = Buffer.concat([
    frame(0, 1),
    frame(specialXid.ping, opCode.ping),
    frame(7, opCode.getChildren2),
  ]);
  const requests = [...sent].flatMap((byte) => splitter.split("client", Buffer.of(byte)));
  expect(Buffer.concat(requests.map(({ bytes }) => bytes))).toEqual(sent);
  expect(requests.map(({ packet }) => packet?.op)).toEqual([undefined, undefined, "getChildren"]);
  expect(splitter.awaitsReply).toBe(true);
  const replies = splitter.split(
    "server",
    Buffer.concat([frame(0, 0), frame(specialXid.event, 0), frame(7, 0)]),
  );
  expect(replies.map(({ packet }) => packet?.op)).toEqual([undefined, "watch", "getChildren"]);
  expect(splitter.awaitsReply).toBe(false);
});

test("passes another protocol on at once", () => {
  const splitter = new PacketSplitter();
  expect(splitter.split("client", Buffer.from("isro"))).toEqual([{ bytes: Buffer.from("isro") }]);
  expect(splitter.split("server", Buffer.from("rw"))).toEqual([{ bytes: Buffer.from("rw") }]);
});
