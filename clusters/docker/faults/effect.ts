import { type Fault, type FaultKind, type FaultOf, keepsDead, serversOf } from "../../../model/fault.ts";
import type { ServerName } from "../../../model/server-names.ts";
import {
  type AutomaticRepair,
  type ZnodeResponse,
  type ZnodeRequest,
  compareReleases,
} from "../../../model/index.ts";
import type { ServerRole } from "../../cluster.ts";
import type { MessageRule } from "../../interposer/rules.ts";
import type { AddressBook } from "../network/address-book.ts";
import type { Deployment, Grouping } from "../configuration/deployment.ts";
import type { Disks } from "../server/disks.ts";
import type { DockerServer } from "../server/docker-server.ts";
import type { Engine } from "../engine/engine.ts";
import type { UndoEntry } from "./undo-journal.ts";

/** The ensemble, as faults use it. */
export interface DockerEnsemble {
  readonly voters: readonly ServerName[];
  readonly grouping: Grouping | undefined;
  readonly addresses: AddressBook;
  /** Exists if disks were prepared. */
  readonly disks: Disks | undefined;
  /** The image of the other release, for upgrades. */
  readonly upgradeImage: string | undefined;
  /** The server's containers. Throws InputError if the ensemble has no such server. */
  member(server: ServerName): DockerServer;
  /** The faults that should have an effect now. */
  inForce(): readonly Fault[];
  /** The faults in force, and also those that are being undone. */
  unfinished(): readonly Fault[];
  /** Replaces the interposer's rules. */
  setMessageRules(rules: readonly MessageRule[]): Promise<void>;
  /** Runs `work` alone: no other fault is applied or undone in the meantime. */
  inTurn<T>(work: () => Promise<T>): Promise<T>;
  /** Asks each server for its role; "none" if it does not answer or is electing. */
  roles(): Promise<ReadonlyMap<ServerName, ServerRole>>;
  /** Waits until the server serves or has exited, or until the time limit. */
  awaitServing(server: ServerName, timeoutMs: number): Promise<"serves" | "ended" | "silent">;
  /**
   * Sends a request from an administrator's session to one of the other servers; undefined if none answers in
   * time.
   */
  requestAsAdmin(
    request: ZnodeRequest,
    except: readonly ServerName[],
    timeoutMs: number,
  ): Promise<ZnodeResponse | undefined>;
  /** Adds to `Cluster.repairs`. It repairs nothing itself. */
  recordRepair(repair: AutomaticRepair): void;
}

/**
 * A part of a server's state that faults determine: its process, its packet filter, or its disk. Faults
 * overlap, and one may be undone while another is in force on the same server. So such faults are not applied
 * one by one. Instead, a mechanism brings a server from any state to the one that all current faults require
 * together.
 */
export interface Mechanism {
  /** Idempotent, and fast if the server already has the right state. */
  reconcile(member: DockerServer, inForce: readonly Fault[], ensemble: DockerEnsemble): Promise<void>;
  /**
   * The steps with which another process can undo this one's changes to a server, after this one was killed.
   */
  undo(member: DockerServer, fault: Fault): readonly UndoEntry[];
  /**
   * Checks a server that no fault should hinder. Returns what still hinders it, as the end of a sentence
   * about the server ("is still frozen"); undefined if nothing does.
   */
  findLeftover?(member: DockerServer, ensemble: DockerEnsemble): Promise<string | undefined>;
}

/** Features that an ensemble gets at its start only if the run's faults need them. */
export type Preparation =
  | "disks"
  | "slow-links"
  | "false-clock"
  | "spare"
  | "messages"
  | "breakpoints"
  | "host-names"
  | "two-addresses";

/** Where probes test whether a fault is possible. */
export interface ProbeEnvironment {
  readonly engine: Engine;
  readonly labels: Record<string, string>;
  readonly toolsImage: string;
  /** One image for each server, in order. */
  readonly images: readonly string[];
  readonly upgradeImage: string | undefined;
  readonly voters: number;
  readonly deployment: Deployment;
  /** The releases, if the images show them. */
  readonly releases: readonly (string | undefined)[];
}

/** The properties of one kind of fault. */
export interface FaultEntry {
  /** A human-readable description of how it is applied. */
  readonly how: string;
  readonly mechanisms: readonly Mechanism[];
  readonly needs?: Preparation;
  /** The reason why the fault makes no sense for this ensemble, on any machine. */
  whyUnsupported?(environment: ProbeEnvironment): string | undefined;
  /** Tries the fault. Returns the reason why this machine cannot do it; undefined if it can. */
  probe?(environment: ProbeEnvironment): Promise<string | undefined>;
  /**
   * The reason why this fault does not fit the current state of the ensemble; undefined if it does. Called
   * before anything is done.
   */
  refuse?(fault: Fault, ensemble: DockerEnsemble): Promise<string | undefined>;
  /** Additional steps after the mechanisms have been reconciled. Each step has its own turn. */
  inject?(fault: Fault, ensemble: DockerEnsemble): Promise<void>;
  /** Additional steps to undo the fault, in the same way. */
  revert?(fault: Fault, ensemble: DockerEnsemble): Promise<void>;
}

/** The faults of these kinds that hit a server. */
export function hits<Kind extends FaultKind>(
  server: ServerName,
  inForce: readonly Fault[],
  ...kinds: readonly Kind[]
): readonly FaultOf<Kind>[] {
  return inForce
    .filter((fault) => "servers" in fault && fault.servers.includes(server))
    .filter((fault): fault is FaultOf<Kind> => kinds.some((kind) => kind === fault.kind));
}

/** True if a current fault requires that the server is dead. */
export function heldDead(server: ServerName, inForce: readonly Fault[]): boolean {
  return inForce.some((fault) => keepsDead(fault.kind) && serversOf(fault).includes(server));
}

/**
 * True if a current fault has removed the server from the ensemble. Then it need not serve, whatever else
 * happens to it.
 */
export function isRemoved(server: ServerName, inForce: readonly Fault[]): boolean {
  return inForce.some((fault) => fault.kind === "reconfig" && fault.leaving.includes(server));
}

/** A release of the servers that is older than this one; undefined if none is known to be. */
export function releaseOlderThan(first: string, { releases }: ProbeEnvironment): string | undefined {
  return releases.find((release) => release !== undefined && compareReleases(release, first) < 0);
}
