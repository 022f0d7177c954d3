import { connect } from "node:net";

const request = ({
  version = "00000000",
  zxid = "00",
  session = "00",
  password = `00000010${"00".repeat(16)}`,
  end = "00",
}): string => `${version}${zxid.padStart(16, "0")}00001770${session.padStart(16, "0")}${password}${end}`;

/** Forms of a ConnectRequest in hex, and how a stock server replies. */
export const handshakeForms: readonly (readonly [form: string, hex: string, reply: string])[] = [
  ["the usual one", request({}), "accepted in 37 bytes"],
  ["no readOnly", request({ end: "" }), "accepted in 36 bytes"],
  ["readOnly", request({ end: "01" }), "accepted in 37 bytes"],
  ["readOnly as 2", request({ end: "02" }), "accepted in 37 bytes"],
  ["more bytes", request({ end: "000102" }), "accepted in 37 bytes"],
  ["an empty password", request({ password: "00000000" }), "accepted in 37 bytes"],
  ["a null password", request({ password: "ffffffff", end: "" }), "accepted in 36 bytes"],
  ["another version", request({ version: "0000002a" }), "accepted in 37 bytes"],
  ["the zxid -1", request({ zxid: "ff".repeat(8) }), "accepted in 37 bytes"],
  ["an unknown session", request({ session: "07" }), "expired in 37 bytes"],
  ["an unknown session, and no readOnly", request({ session: "07", end: "" }), "expired in 36 bytes"],
  ["a zxid of the future", request({ zxid: "9900000000", session: "07" }), "closed"],
  ["a zxid of the future, and a new session", request({ zxid: "9900000000" }), "closed"],
  ["no password", request({ password: "", end: "" }), "closed"],
];

/** Sends a handshake, and describes the reply. */
export async function replyToHandshake(
  at: { readonly host: string; readonly port: number },
  hex: string,
): Promise<string> {
  const socket = connect({ ...at, signal: AbortSignal.timeout(30_000) });
  socket.write(Buffer.from((hex.length / 2).toString(16).padStart(8, "0") + hex, "hex"));
  let reply = Buffer.alloc(0);
  for await (const chunk of socket) {
    reply = Buffer.concat([reply, chunk]);
    if (reply.length >= 12)
      return `${reply.readInt32BE(8) > 0 ? "accepted" : "expired"} in ${reply.readInt32BE(0)} bytes`;
  }
  return "closed";
}
