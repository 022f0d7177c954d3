import { expect, test } from "vitest";
import { JuteReader } from "./jute-reader.ts";
import { JuteWriter } from "./jute-writer.ts";
import { writeReplyHeader } from "./records.ts";
import { digestsOf, saslExchange } from "./sasl.ts";

test("computes the digests of the example in RFC 2831", () => {
  const parts = {
    username: "chris",
    password: "secret",
    realm: "elwood.innosoft.com",
    nonce: "OA6MG9tEQGm2hh",
    cnonce: "OA6MHXh6VqTrRk",
    "digest-uri": "imap/elwood.innosoft.com",
  };
  expect(digestsOf(parts)).toEqual({
    response: "d388dad90d4bbd760a152321f2143af7",
    rspauth: "ea40f60335c427b5527b84dbabcdfffd",
  });
});

function replyOf(token: string | null, error = 0): JuteReader {
  const writer = new JuteWriter();
  writeReplyHeader(writer, { xid: 0, zxid: 0, error });
  writer.string(token);
  return new JuteReader(writer.take());
}

test.each([
  [/does not know the password/, replyOf("rspauth=0123")],
  [/refused the name or the password/, replyOf(null, -115)],
  [/sent no rspauth/, replyOf(null)],
])("does not continue with a server that %s", (reason, reply) => {
  const exchange = saslExchange("me:secret");
  exchange.next();
  expect(String(exchange.next(replyOf('realm="r",nonce="n"')).value)).toContain('username="me",realm="r"');
  expect(() => exchange.next(reply)).toThrow(reason);
});
