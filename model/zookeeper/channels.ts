import type { Server } from "../specification/index.ts";
import type { Packet } from "./packets.ts";
import type { Draft, Read } from "./state.ts";

type Packets = readonly Packet[];

/** What `from` has sent to `to`, and `to` reads next. */
export function nextPacket(now: Read, from: Server, to: Server): Packet | null {
  return now.msgs[from][to][0] ?? null;
}

export function takePacket(next: Draft, from: Server, to: Server): void {
  next.msgs[from][to] = next.msgs[from][to].slice(1);
}

export function send(next: Draft, from: Server, to: Server, packets: Packets): void {
  if (packets.length > 0) next.msgs[from][to] = [...next.msgs[from][to], ...packets];
}

/** The connection ends, and the messages in flight are lost. */
export function disconnect(next: Draft, one: Server, other: Server): void {
  next.msgs[one][other] = [];
  next.msgs[other][one] = [];
}
