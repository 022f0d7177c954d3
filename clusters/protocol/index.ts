export { type Dialect, dialectOf } from "./codes.ts";
export { connectToServer, withTls } from "./handshake.ts";
export { ProtocolError } from "./errors.ts";
export type { ServerStatus } from "../cluster-parts.ts";
export {
  type FourLetterOptions,
  type FourLetterReply,
  askServer,
  parseServerStatus,
} from "./four-letter-words.ts";
export * from "./disk/index.ts";

export {
  grantedSession,
  type ClientPacket,
  PacketSplitter,
  type Piece,
  requestNames,
  isWriteRequest,
  xidOf,
} from "./packet-splitter.ts";

export { sendLoneCheck } from "./lone-check.ts";
