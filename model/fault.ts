import type { Breakpoint } from "./breakpoint.ts";
import type { MessageType } from "./quorum/index.ts";
import type { ServerName } from "./server-names.ts";

/** A one-way link: the packets that the first server sends to the second. */
export type Link = readonly [from: ServerName, to: ServerName];

/** A fault as stored in schedules and histories: plain JSON. Durations are in ms, shares from 0 to 1. */
export type Fault =
  /** No packet passes from the first to the second server of each pair. */
  | { readonly kind: "partition"; readonly cuts: readonly Link[] }
  /** Each server has an address on two networks. No packet passes these links on one of them. */
  | { readonly kind: "cut-address"; readonly links: readonly Link[]; readonly network: 0 | 1 }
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
  /** SIGTERM, as from an operator. A server that does not end within a few seconds is killed. */
  | { readonly kind: "stop"; readonly servers: readonly ServerName[] }
  /**
   * The servers are killed, and return with new addresses. Meanwhile, a lookup of their names fails, or gives
   * the old addresses.
   */
  | { readonly kind: "move"; readonly servers: readonly ServerName[]; readonly lookup: "fails" | "stale" }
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

export type FaultOf<K extends FaultKind> = Extract<Fault, { kind: K }>;

export type DiskOperation = "write" | "fsync";
/** `torn`: the log ends in the middle of its last record. `flipped`: one bit in its middle is changed. */
export type LogDamage = "torn" | "flipped";

/** The kinds that a schedule writes as a kind and a server, such as "kill L". */
export type StepFault = Exclude<FaultKind, "hold" | "hold-thread" | "breakpoint">;

/** The fields in which a fault lists its targets, for each sort of target. */
export const targetFields = {
  servers: ["servers"],
  links: ["links"],
  cuts: ["cuts"],
  members: ["leaving", "joining"],
  nothing: [],
} as const;

type Target = keyof typeof targetFields;

/** What a kind of fault does. */
export interface FaultTraits {
  /** A fault that hits `members` changes who belongs to the ensemble. */
  readonly hits: Target;
  /**
   * What becomes of the process of a server that it hits. `frozen`, `killed` (SIGKILL) and `stopped`
   * (SIGTERM) last until the fault is undone. `restarted`: the fault itself may end it and start it again.
   */
  readonly process: "runs" | "frozen" | "killed" | "stopped" | "restarted";
  /** What becomes of that server's files. */
  readonly disk: "intact" | "loses-unsynced" | "fails-writes" | "corrupted";
  /** What a cluster must have. `nothing`: the fault works without knowing which system it hits. */
  readonly needs: "nothing" | "zookeeper" | "threads" | "addresses" | "releases" | "reconfig" | "command";
  /** Its step in a schedule. `plain`: only the kind and a server. `own`: it has a grammar of its own. */
  readonly step: "plain" | "own" | StepArgument<object>;
  /** No message passes its links. */
  readonly seversLinks?: true;
  /** It takes effect only when the server writes or syncs its log. */
  readonly awaitsLogWrite?: true;
  /** The times in the server's log and transactions are false. */
  readonly setsWallClock?: true;
  /** It hits some of a server's messages, threads or timers. So writes can flow while pings do not. */
  readonly isSelective?: true;
  /** Only the embedded ensemble can inject it. */
  readonly isSimulated?: true;
  /**
   * It must not overlap itself. Other kinds may, because a cluster derives its state from all faults in
   * force.
   */
  readonly isExclusive?: true;
}

/**
 * What may follow the server in a step: "by 200ms", "to 5%" or a mode. `usual` is the default, in ms or per
 * cent. `fields` turns the argument into fields of the fault.
 */
export type StepArgument<Fields> =
  | {
      readonly is: "time";
      readonly word: "by";
      readonly usual: number;
      readonly mayBeNegative?: true;
      readonly fields: (ms: number) => Fields;
    }
  | {
      readonly is: "percentage";
      readonly word: "by" | "to";
      readonly usual: number;
      readonly range: readonly [min: number, max: number];
      readonly fields: (share: number) => Fields;
    }
  /** The first mode is the default. */
  | { readonly is: "mode"; readonly modes: { readonly [mode: string]: Fields } };

/** The fields of a fault beside its kind and its targets. */
type SettingsOf<K extends FaultKind> = Omit<FaultOf<K>, "kind" | (typeof targetFields)[Target][number]>;

/** The compiler demands an argument for each kind whose settings are not all optional. */
type TraitsOf<K extends FaultKind> = Omit<FaultTraits, "step"> & {
  readonly step: K extends StepFault
    ? Partial<SettingsOf<K>> extends SettingsOf<K>
      ? "plain"
      : StepArgument<SettingsOf<K>>
    : "own";
};

/** What each kind of fault does, in listing order. Other code asks this table, and keeps no list of kinds. */
const traits: { readonly [K in FaultKind]: TraitsOf<K> } = {
  partition: {
    hits: "cuts",
    process: "runs",
    disk: "intact",
    needs: "nothing",
    step: "plain",
    seversLinks: true,
  },
  "cut-address": {
    hits: "links",
    process: "runs",
    disk: "intact",
    needs: "addresses",
    step: { is: "mode", modes: { first: { network: 0 }, second: { network: 1 } } },
  },
  loss: {
    hits: "links",
    process: "runs",
    disk: "intact",
    needs: "nothing",
    step: { is: "percentage", word: "by", usual: 20, range: [0, 100], fields: (share) => ({ share }) },
  },
  delay: {
    hits: "links",
    process: "runs",
    disk: "intact",
    needs: "nothing",
    step: { is: "time", word: "by", usual: 200, fields: (ms) => ({ delayMs: [ms, ms] }) },
  },
  reset: {
    hits: "links",
    process: "runs",
    disk: "intact",
    needs: "nothing",
    step: "plain",
    seversLinks: true,
  },
  hold: {
    hits: "links",
    process: "runs",
    disk: "intact",
    needs: "zookeeper",
    step: "own",
    isSelective: true,
  },
  "hold-thread": {
    hits: "servers",
    process: "runs",
    disk: "intact",
    needs: "threads",
    step: "own",
    isSelective: true,
  },
  breakpoint: {
    hits: "servers",
    process: "runs",
    disk: "intact",
    needs: "threads",
    step: "own",
    isSelective: true,
  },
  kill: { hits: "servers", process: "killed", disk: "intact", needs: "nothing", step: "plain" },
  stop: { hits: "servers", process: "stopped", disk: "intact", needs: "nothing", step: "plain" },
  move: {
    hits: "servers",
    process: "killed",
    disk: "intact",
    needs: "addresses",
    step: { is: "mode", modes: { unlisted: { lookup: "fails" }, stale: { lookup: "stale" } } },
  },
  pause: { hits: "servers", process: "frozen", disk: "intact", needs: "nothing", step: "plain" },
  "power-cut": {
    hits: "servers",
    process: "killed",
    disk: "loses-unsynced",
    needs: "zookeeper",
    step: "plain",
  },
  "cpu-throttle": {
    hits: "servers",
    process: "runs",
    disk: "intact",
    needs: "nothing",
    step: { is: "percentage", word: "to", usual: 5, range: [1, 100], fields: (share) => ({ share }) },
  },
  "disk-full": { hits: "servers", process: "runs", disk: "fails-writes", needs: "zookeeper", step: "plain" },
  "disk-error": {
    hits: "servers",
    process: "runs",
    disk: "fails-writes",
    needs: "zookeeper",
    step: { is: "mode", modes: { write: { operation: "write" }, fsync: { operation: "fsync" } } },
    awaitsLogWrite: true,
  },
  "slow-disk": {
    hits: "servers",
    process: "runs",
    disk: "intact",
    needs: "zookeeper",
    step: { is: "time", word: "by", usual: 5000, fields: (delayMs) => ({ delayMs }) },
    awaitsLogWrite: true,
  },
  "corrupt-log": {
    hits: "servers",
    process: "restarted",
    disk: "corrupted",
    needs: "zookeeper",
    step: { is: "mode", modes: { torn: { damage: "torn" }, flipped: { damage: "flipped" } } },
  },
  clock: {
    hits: "servers",
    process: "runs",
    disk: "intact",
    needs: "zookeeper",
    step: {
      is: "time",
      word: "by",
      usual: 60_000,
      mayBeNegative: true,
      fields: (offsetMs) => ({ offsetMs }),
    },
    setsWallClock: true,
  },
  "clock-rate": {
    hits: "servers",
    process: "runs",
    disk: "intact",
    needs: "zookeeper",
    step: { is: "percentage", word: "to", usual: 150, range: [10, 1000], fields: (rate) => ({ rate }) },
    isSelective: true,
    isSimulated: true,
  },
  "rolling-restart": {
    hits: "servers",
    process: "restarted",
    disk: "intact",
    needs: "zookeeper",
    step: "plain",
  },
  upgrade: { hits: "servers", process: "restarted", disk: "intact", needs: "releases", step: "plain" },
  reconfig: { hits: "members", process: "restarted", disk: "intact", needs: "reconfig", step: "plain" },
  command: {
    hits: "nothing",
    process: "runs",
    disk: "intact",
    needs: "command",
    step: "plain",
    isExclusive: true,
  },
};

export const faultKinds: readonly FaultKind[] = Object.keys(traits) as FaultKind[];

export const stepFaults: readonly StepFault[] = faultKinds.filter(
  (kind): kind is StepFault => traits[kind].step !== "own",
);

export function traitsOf(kind: FaultKind): FaultTraits {
  return traits[kind];
}

/** True if the servers are dead until the fault is undone. */
export function keepsDead(kind: FaultKind): boolean {
  const { process } = traits[kind];
  return process === "killed" || process === "stopped";
}

/** True if the servers answer nobody until the fault is undone. */
export function silences(kind: FaultKind): boolean {
  return keepsDead(kind) || traits[kind].process === "frozen";
}

/** True if the fault may end a process, and so tear the files that it was writing. */
export function endsProcess(kind: FaultKind): boolean {
  return keepsDead(kind) || traits[kind].process === "restarted";
}

/** True if the fault may cost a server records that it has synced. ZAB does not tolerate that in a quorum. */
export function mayLoseRecords(kind: FaultKind): boolean {
  const { disk } = traits[kind];
  return disk === "fails-writes" || disk === "corrupted";
}

/** True if the fault makes writes to a disk fail. A breakpoint does so only if it throws. */
export function failsDisk(fault: Fault): boolean {
  return traits[fault.kind].disk === "fails-writes" || "fails" in fault;
}

/** The links that a fault affects. */
export function linksOf(fault: Fault): readonly Link[] {
  // A history may have further fields, which nobody has validated. So the table decides which one counts.
  const { hits } = traits[fault.kind];
  if (hits === "cuts" && "cuts" in fault) return fault.cuts;
  return hits === "links" && "links" in fault ? fault.links : [];
}

/** Every server that a fault affects, without duplicates. It need not serve while the fault is in force. */
export function serversOf(fault: Fault): readonly ServerName[] {
  if ("servers" in fault) return [...new Set(fault.servers)];
  if (fault.kind === "reconfig") return [...new Set([...fault.leaving, ...fault.joining])];
  return [...new Set(linksOf(fault).flat())];
}
