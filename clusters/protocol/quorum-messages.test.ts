import { expect, test } from "vitest";
import { JuteWriter } from "./jute-writer.ts";
import { type PartReader, readGreeting, readPacket } from "./quorum-messages.ts";

function bytesOf(write: (writer: JuteWriter) => void): Buffer {
  const writer = new JuteWriter();
  write(writer);
  return writer.take();
}

function authentication(token: string): Buffer {
  const magicAndStatus = Buffer.from("5f2435013501edcc00000000", "hex");
  return Buffer.concat([magicAndStatus, bytesOf((writer) => writer.string(token))]);
}

/** The type, the zxid, no data and no authinfo. */
const ping = Buffer.from(["00000005", "0000000100000002", "ffffffff", "ffffffff"].join(""), "hex");
const greeting = Buffer.from("0000000000000003", "hex");
const vote = bytesOf((writer) => writer.string("\0".repeat(36)));

/** The types of the messages in a stream that arrives byte by byte. */
function typesIn(stream: Buffer, first: PartReader): readonly string[] {
  const types: string[] = [];
  let read = first;
  let start = 0;
  for (let end = 1; end <= stream.length; end++) {
    const part = read(stream.subarray(start, end));
    if (part === undefined) continue;
    if (part.message !== undefined) types.push(part.message.type);
    start += part.length;
    read = part.next;
  }
  return types;
}

test("the messages after an authentication with SASL are decoded on both ports", () => {
  const login = Buffer.concat([authentication(""), authentication('username="peer"')]);
  expect(typesIn(Buffer.concat([login, ping]), readPacket)).toEqual(["PING"]);
  expect(typesIn(Buffer.concat([greeting, login, vote]), readGreeting)).toEqual(["GREETING", "NOTIFICATION"]);
});
