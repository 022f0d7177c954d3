import type { Breakpoint } from "./breakpoint.ts";
import type { MessageType } from "./quorum/index.ts";
import type { ServerName } from "./server-names.ts";

/** A one-way link: the packets that the first server sends to the second. */
export type Link = readonly [from: ServerName, to: ServerName];

/** A fault as stored in schedules and histories: plain JSON. Durations are in ms, shares from 0 to 1. */
export type Fault =
  /** No packet passes from the first to the second server of each pair. */
  | { readonly kind: "partition"; readonly cuts: readonly Link[] }
  /** This share of the packets is lost. */
  | { readonly kind: "loss"; readonly links: readonly Link[]; readonly share: number }
  /** Every packet has a random additional delay. Packets stay in order. */
  | {
      readonly kind: "delay";
      readonly links: readonly Link[];
      readonly delayMs: readonly [min: number, max: number];
    }
  /**
   * Packets from the first to the second server are answered with a reset (RST), including attempts to
   * connect.
   */
  | { readonly kind: "reset"; readonly links: readonly Link[] }
  /**
   * Messages of these types from the first server to the second are held until the fault is undone, along
   * with everything after them on their connection.
   */
  | {
      readonly kind: "hold";
      readonly links: readonly Link[];
      readonly types: readonly MessageType[];
      /** Real servers: only messages with this zxid, in hexadecimal. */
      readonly zxid?: string;
      /** Real servers: each such message is lost, or its connection is reset. */
      readonly instead?: "drop" | "cut";
    }
  /**
   * The thread with this name, such as "SyncThread", stops at its next system call. The rest of the server
   * keeps running. A thread that replaces it later is not held.
   */
  | { readonly kind: "hold-thread"; readonly servers: readonly ServerName[]; readonly thread: string }
  /**
   * The first thread that gets to a line of Java waits there until the fault is undone, or gets the error of
   * a full disk.
   */
  | ({ readonly kind: "breakpoint"; readonly servers: readonly ServerName[] } & Breakpoint)
  /** SIGKILL: what the process had written survives. */
  | { readonly kind: "kill"; readonly servers: readonly ServerName[] }
  | { readonly kind: "pause"; readonly servers: readonly ServerName[] }
  /** The server loses power, and everything that its disk had not synced (fsync). */
  | { readonly kind: "power-cut"; readonly servers: readonly ServerName[] }
  /** Each server gets only this share of one processor. */
  | { readonly kind: "cpu-throttle"; readonly servers: readonly ServerName[]; readonly share: number }
  | { readonly kind: "disk-full"; readonly servers: readonly ServerName[] }
  /** Every write to the transaction log fails, or every fsync of it. */
  | {
      readonly kind: "disk-error";
      readonly servers: readonly ServerName[];
      readonly operation: DiskOperation;
    }
  /** Every fsync of the transaction log is delayed by this much, and so is the allocation of a new log. */
  | { readonly kind: "slow-disk"; readonly servers: readonly ServerName[]; readonly delayMs: number }
  /** The servers are stopped, their newest transaction logs are damaged, and they are started again. */
  | { readonly kind: "corrupt-log"; readonly servers: readonly ServerName[]; readonly damage: LogDamage }
  /** The servers' wall clocks jump forwards or backwards. */
  | { readonly kind: "clock"; readonly servers: readonly ServerName[]; readonly offsetMs: number }
  /**
   * The servers' own timers run at this rate. They decide when sessions expire and when servers give up on
   * each other.
   */
  | { readonly kind: "clock-rate"; readonly servers: readonly ServerName[]; readonly rate: number }
  /** The servers are stopped gracefully and restarted one at a time, in this order. */
  | { readonly kind: "rolling-restart"; readonly servers: readonly ServerName[] }
  /**
   * The servers switch to the other release one at a time, in this order. Undoing the fault does not restore
   * the old release. With `andBack`, they then return to it in the same way.
   */
  | { readonly kind: "upgrade"; readonly servers: readonly ServerName[]; readonly andBack?: true }
  /** Servers leave the ensemble, and spares join it. */
  | {
      readonly kind: "reconfig";
      readonly leaving: readonly ServerName[];
      readonly joining: readonly ServerName[];
    }
  /** Whatever the user's own command does to an ensemble that is already running. */
  | { readonly kind: "command" };

export type FaultKind = Fault["kind"];

/** All kinds, in listing order. They are the keys of an object so that the compiler notices a missing one. */
export const faultKinds: readonly FaultKind[] = Object.keys({
  partition: true,
  loss: true,
  delay: true,
  reset: true,
  hold: true,
  "hold-thread": true,
  breakpoint: true,
  kill: true,
  pause: true,
  "power-cut": true,
  "cpu-throttle": true,
  "disk-full": true,
  "disk-error": true,
  "slow-disk": true,
  "corrupt-log": true,
  clock: true,
  "clock-rate": true,
  "rolling-restart": true,
  upgrade: true,
  reconfig: true,
  command: true,
} satisfies { readonly [kind in FaultKind]: true }) as FaultKind[];

export type FaultOf<K extends FaultKind> = Extract<Fault, { kind: K }>;

export type DiskOperation = "write" | "fsync";
/** `torn`: the log ends in the middle of its last record. `flipped`: one bit in its middle is changed. */
export type LogDamage = "torn" | "flipped";

/** The links that a fault affects. */
export function linksOf(fault: Fault): readonly Link[] {
  switch (fault.kind) {
    case "partition":
      return fault.cuts;
    case "loss":
    case "delay":
    case "reset":
    case "hold":
      return fault.links;
    default:
      return [];
  }
}

/** True if the fault makes writes to a disk fail. */
export function failsDisk(fault: Fault): boolean {
  return fault.kind === "disk-full" || fault.kind === "disk-error" || "fails" in fault;
}

/** Every server that a fault affects, without duplicates. It need not serve while the fault is in force. */
export function serversOf(fault: Fault): readonly ServerName[] {
  if ("servers" in fault) return [...new Set(fault.servers)];
  if (fault.kind === "reconfig") return [...new Set([...fault.leaving, ...fault.joining])];
  return [...new Set(linksOf(fault).flat())];
}
