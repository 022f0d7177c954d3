import { project, update, type Server } from "../specification/index.ts";
import type { Packet } from "./packets.ts";
import type { Draft, Read } from "./state.ts";

type Packets = readonly Packet[];

const headOf = (packets: Packets): Packet | null => packets[0] ?? null;
const tailOf = (packets: Packets): Packets => packets.slice(1);
const append = (packets: Packets, more: Packets): Packets => [...packets, ...more];

/** What `from` has sent to `to`, and `to` reads next. */
export function nextPacket(now: Read, from: Server, to: Server): Packet | null {
  return project(now.msgs[from], to, headOf);
}

export function takePacket(next: Draft, from: Server, to: Server): void {
  update(next.msgs[from], to, tailOf);
}

export function send(next: Draft, from: Server, to: Server, packets: Packets): void {
  if (packets.length > 0) update(next.msgs[from], to, append, packets);
}

/** The connection ends, and the messages in flight are lost. */
export function disconnect(next: Draft, one: Server, other: Server): void {
  next.msgs[one][other] = [];
  next.msgs[other][one] = [];
}
