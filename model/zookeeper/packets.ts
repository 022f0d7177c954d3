import { describeZxid, type Transactions, type Zxid } from "./zxid.ts";

/** `QuorumPacket`, by its type in `Leader`. */
export type Packet =
  // from the leader
  | { readonly type: "DIFF" | "TRUNC"; readonly zxid: Zxid }
  | { readonly type: "SNAP"; readonly zxid: Zxid; readonly dataTree: Transactions }
  | { readonly type: "PROPOSAL" | "COMMIT" | "INFORM"; readonly zxid: Zxid }
  | { readonly type: "NEWLEADER" | "UPTODATE"; readonly zxid: Zxid }
  // from a learner
  | { readonly type: "ACK"; readonly zxid: Zxid }
  | { readonly type: "REQUEST"; readonly zxid: 0; readonly write: number; readonly connection: number }
  // in both directions
  | { readonly type: "REVALIDATE"; readonly zxid: 0; readonly connection: number };

/** "PROPOSAL 2:1" */
export function describePacket(packet: Packet): string {
  if (packet.type === "UPTODATE" || packet.type === "REVALIDATE") return packet.type;
  if (packet.type === "REQUEST") return `REQUEST of write ${packet.write}`;
  const tree =
    packet.type === "SNAP" ? ` of ${packet.dataTree.map(describeZxid).join(" ") || "nothing"}` : "";
  return `${packet.type} ${describeZxid(packet.zxid)}${tree}`;
}
