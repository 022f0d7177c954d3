import { createHash, randomBytes } from "node:crypto";
import { ProtocolError } from "./errors.ts";
import type { JuteReader } from "./jute-reader.ts";
import { JuteWriter } from "./jute-writer.ts";
import { readReplyHeader } from "./records.ts";

const saslOpCode = 102;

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
  const a1 = md5(Buffer.concat([secret.digest(), Buffer.from(`:${nonce}:${cnonce}`)]));
  const digest = (a2: string): string => md5(`${a1}:${nonce}:00000001:${cnonce}:auth:${md5(a2)}`);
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
  const challenge = tokenOf(yield requestOf(""));
  const shown = {
    username: login.slice(0, colon),
    realm: directiveOf(challenge, "realm"),
    nonce: directiveOf(challenge, "nonce"),
    cnonce: randomBytes(16).toString("hex"),
    "digest-uri": "zookeeper/zk-sasl-md5",
  };
  const { response, rspauth } = digestsOf({ ...shown, password: login.slice(colon + 1) });
  const quoted = Object.entries(shown).map(([name, text]) => `${name}="${text.replace(/["\\]/g, "\\$&")}"`);
  const proof = tokenOf(
    yield requestOf(`charset=utf-8,${quoted.join()},nc=00000001,qop=auth,response=${response}`),
  );
  if (directiveOf(proof, "rspauth") !== rspauth)
    throw new ProtocolError("the server does not know the password");
}

function requestOf(token: string): Buffer {
  const writer = new JuteWriter();
  writer.frame(() => {
    // The xid. No other request is outstanding.
    writer.i32(0);
    writer.i32(saslOpCode);
    writer.string(token);
  });
  return writer.take();
}

function tokenOf(reply: JuteReader): string {
  if (readReplyHeader(reply).error !== 0)
    throw new ProtocolError("the server refused the name or the password");
  return reply.text("token") ?? "";
}

function directiveOf(token: string, name: string): string {
  const value = new RegExp(`(?:^|,)${name}="?([^",]*)`).exec(token)?.[1];
  if (value === undefined) throw new ProtocolError(`the server sent no ${name}: does it offer DIGEST-MD5?`);
  return value;
}
