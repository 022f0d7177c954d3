import type { History, ZabZxid } from "./zxid.ts";

/** What servers send each other, by phase. The paper's names: CEPOCH is FOLLOWERINFO and NEWEPOCH is LEADERINFO on the wire. */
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

/** A message in a few words: "NEWLEADER epoch 2, history 1:1 2:1". */
export function describeMessage(message: Message): string {
  switch (message.mtype) {
    case "CEPOCH":
    case "NEWEPOCH":
      return `${message.mtype} epoch ${message.mepoch}`;
    case "ACKEPOCH":
    case "NEWLEADER":
      return `${message.mtype} epoch ${message.mepoch}, history ${
        message.mhistory.map((transaction) => describeZxid(transaction.zxid)).join(" ") || "empty"
      }`;
    default:
      return `${message.mtype} ${describeZxid(message.mzxid)}`;
  }
}

/** A zxid as messages and pictures show it. */
export function describeZxid(zxid: ZabZxid): string {
  return `${zxid[0]}:${zxid[1]}`;
}
