import type { History, ZabZxid } from "./zxid.ts";

/**
 * What servers send each other, by phase. The paper's names: CEPOCH is FOLLOWERINFO and NEWEPOCH is
 * LEADERINFO on the wire.
 */
export type Message =
  // discovery
  | { readonly mtype: "CEPOCH"; readonly mepoch: number }
  | { readonly mtype: "NEWEPOCH"; readonly mepoch: number }
  | { readonly mtype: "ACKEPOCH"; readonly mepoch: number; readonly mhistory: History }
  // synchronization
  | { readonly mtype: "NEWLEADER"; readonly mepoch: number; readonly mhistory: History }
  | { readonly mtype: "ACKLD"; readonly mzxid: ZabZxid }
  | { readonly mtype: "COMMITLD"; readonly mzxid: ZabZxid }
  // broadcast
  | { readonly mtype: "PROPOSE"; readonly mzxid: ZabZxid; readonly mdata: number }
  | { readonly mtype: "ACK"; readonly mzxid: ZabZxid }
  | { readonly mtype: "COMMIT"; readonly mzxid: ZabZxid };

export type ZabMessageType = Message["mtype"];
/** What one server has sent to another and the other has not processed, in order. */
export type Channel = readonly Message[];
