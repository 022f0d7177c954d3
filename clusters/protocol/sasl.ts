import { createHash, randomBytes } from "node:crypto";
import { ProtocolError } from "./errors.ts";
import type { JuteReader } from "./jute-reader.ts";
import { JuteWriter } from "./jute-writer.ts";
import { readReplyHeader } from "./records.ts";

/*
 * DIGEST-MD5 (RFC 2831) takes two round trips. Each message is a *token*: a list of *directives* such as
 * `realm="zk",nonce="abc"`. Each side proves with a digest that it knows the password.
 *
 *     client   an empty token
 *     server   the challenge: its realm, and a random nonce
 *     client   its user name, a random cnonce, and its digest `response`
 *     server   its digest `rspauth`
 */

const saslOpCode = 102;
/** The directive `nc`: the client uses the server's nonce for the first time. */
const nonceCount = "00000001";
/** The directive `qop`: authentication only, so later packets are neither signed nor encrypted. */
const qualityOfProtection = "auth";

/** The inputs to the digests of one exchange. */
export interface DigestParts {
  readonly username: string;
  readonly password: string;
  readonly realm: string;
  readonly nonce: string;
  readonly cnonce: string;
  readonly "digest-uri": string;
}

/** The proof that client and server exchange: RFC 2831, sections 2.1.2.1 and 2.1.3. */
export function digestsOf(parts: DigestParts): { readonly response: string; readonly rspauth: string } {
  const { username, password, realm, nonce, cnonce, "digest-uri": uri } = parts;
  const secret = createHash("md5");
  // The RFC wants ISO 8859-1 for each text that fits into it.
  for (const text of [username, ":", realm, ":", password])
    secret.update(text, /[\u0100-\uffff]/.test(text) ? "utf8" : "latin1");
  // A1 and A2 are the RFC's names. The two digests differ only in A2.
  const a1 = Buffer.concat([secret.digest(), Buffer.from(`:${nonce}:${cnonce}`)]);
  const digest = (a2: string): string =>
    md5([md5(a1), nonce, nonceCount, cnonce, qualityOfProtection, md5(a2)].join(":"));
  return { response: digest(`AUTHENTICATE:${uri}`), rspauth: digest(`:${uri}`) };
}

function md5(data: string | Buffer): string {
  return createHash("md5").update(data).digest("hex");
}

/** Yields each frame to send, and takes the server's reply. Throws ProtocolError if the server refuses. */
export type SaslExchange = Generator<Buffer, void, JuteReader>;

/** Authenticates a connection as "user:password", with the SASL mechanism DIGEST-MD5. */
export function* saslExchange(login: string): SaslExchange {
  const colon = login.indexOf(":");
  const challenge = readToken(yield frameOfToken(""));
  const publicParts = {
    username: login.slice(0, colon),
    realm: directiveOf(challenge, "realm"),
    nonce: directiveOf(challenge, "nonce"),
    cnonce: randomBytes(16).toString("hex"),
    "digest-uri": "zookeeper/zk-sasl-md5",
  };
  const { response, rspauth } = digestsOf({ ...publicParts, password: login.slice(colon + 1) });
  const directives = [
    "charset=utf-8",
    ...Object.entries(publicParts).map(([name, text]) => `${name}=${quote(text)}`),
    `nc=${nonceCount}`,
    `qop=${qualityOfProtection}`,
    `response=${response}`,
  ];
  const proof = readToken(yield frameOfToken(directives.join(",")));
  if (directiveOf(proof, "rspauth") !== rspauth)
    throw new ProtocolError("the server does not know the password");
}

function quote(text: string): string {
  return `"${text.replace(/["\\]/g, "\\$&")}"`;
}

function frameOfToken(token: string): Buffer {
  const writer = new JuteWriter();
  writer.frame(() => {
    // The xid. No other request is outstanding.
    writer.i32(0);
    writer.i32(saslOpCode);
    writer.string(token);
  });
  return writer.take();
}

function readToken(reply: JuteReader): string {
  if (readReplyHeader(reply).error !== 0)
    throw new ProtocolError("the server refused the name or the password");
  return reply.text("token") ?? "";
}

function directiveOf(token: string, name: string): string {
  const value = new RegExp(`(?:^|,)${name}="?([^",]*)`).exec(token)?.[1];
  if (value === undefined) throw new ProtocolError(`the server sent no ${name}: does it offer DIGEST-MD5?`);
  return value;
}
