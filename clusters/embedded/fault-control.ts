import { OperationError, type MessageType } from "../../model/index.ts";
import type { AppliedFault } from "../cluster.ts";
import { refuseDamage, refuseDamageBySize } from "../disk-rules.ts";
import {
  type Fault,
  type FaultKind,
  type FaultTraits,
  failsDisk,
  keepsDead,
  linksOf,
  serversOf,
  traitsOf,
} from "../../model/fault.ts";
import type { ServerName } from "../../model/server-names.ts";
import type { EmbeddedEnsemble } from "./ensemble.ts";
import type { LinkConditions } from "./network.ts";
import type { ServerConditions, EmbeddedServer } from "./server.ts";

/**
 * The time for each event on a server with a whole processor, in ns. A throttled server takes longer in
 * proportion.
 */
const eventNs = 50_000;
/** With a share of 0, an event would take forever. */
const processorShareMin = 0.001;
/** How long a rolling restart waits for each server. */
const servingMsMax = 15_000;
const pollMs = 10;

/** For each thing that a fault may need: why this ensemble lacks it. */
const whyLacking: { readonly [need in FaultTraits["needs"]]: string | undefined } = {
  nothing: undefined,
  zookeeper: undefined,
  threads: "the embedded ensemble's servers have no threads",
  releases: "the embedded ensemble has only one release",
  reconfig: "the embedded ensemble runs Zab as in DSN 2011, which has no reconfiguration",
  command: "your command is for an ensemble of your own (--connect)",
};

/** The reason why this ensemble does not support a kind of fault; undefined if it does. */
export function refusal(kind: FaultKind, voters: number): string | undefined {
  const { needs, disk } = traitsOf(kind);
  return whyLacking[needs] ?? (disk === "corrupted" ? refuseDamageBySize(voters) : undefined);
}

/**
 * The faults of an embedded ensemble. Faults can overlap, so undoing one must not simply reverse it: a server
 * that two faults have killed stays dead until both are undone. After every change, `#enforce` therefore
 * derives the state of all links and servers from the faults in force. Only damage to a log and a rolling
 * restart have steps of their own.
 */
export class EmbeddedFaults {
  readonly #ensemble: EmbeddedEnsemble;
  readonly #inForce: Set<Fault> = new Set();
  #stopped = false;

  constructor(ensemble: EmbeddedEnsemble) {
    this.#ensemble = ensemble;
  }

  /** The servers that need not serve now. */
  affectedServers(): ReadonlySet<ServerName> {
    return new Set([...this.#inForce].flatMap(serversOf));
  }

  async apply(wantedFault: Fault): Promise<AppliedFault> {
    // A copy, so that two equal faults are undone separately.
    const fault: Fault = { ...wantedFault };
    // The refusal looks at the faults in force, so it must come before this one is added.
    if (fault.kind === "corrupt-log") this.#refuseDamage(fault);
    this.#inForce.add(fault);
    if (fault.kind === "corrupt-log") this.#damage(fault);
    this.#enforce();
    if (fault.kind === "rolling-restart") await this.#roll(fault);
    return {
      fault,
      undo: async () => {
        // After `heal` or an earlier undo, the fault is no longer in the set, and nothing is left to do.
        if (this.#inForce.delete(fault)) this.#cleanUpAfter(fault);
      },
    };
  }

  heal(): void {
    const faults = [...this.#inForce];
    this.#inForce.clear();
    for (const fault of faults.toReversed()) this.#cleanUpAfter(fault);
  }

  stop(): void {
    this.#stopped = true;
    this.#inForce.clear();
  }

  #cleanUpAfter(fault: Fault): void {
    if (fault.kind === "corrupt-log") for (const name of fault.servers) this.#server(name).repairLog();
    this.#enforce();
  }

  #refuseDamage(fault: Extract<Fault, { kind: "corrupt-log" }>): void {
    const { servers, settings } = this.#ensemble;
    const voters = servers.slice(0, settings.voters).map(({ name }) => name);
    const roles = new Map(servers.map(({ name, role }) => [name, role]));
    const reason = refuseDamage(fault, voters, [...this.#inForce], roles);
    if (reason === undefined) return;
    throw new OperationError("fault", `cannot corrupt a log now: ${reason}`, "heal the faults first");
  }

  #damage(fault: Extract<Fault, { kind: "corrupt-log" }>): void {
    for (const name of fault.servers) {
      const server = this.#server(name);
      server.crash();
      server.damageLog(fault.damage);
    }
  }

  /**
   * Restarts the servers one at a time. Each restart begins when the previous server serves again or has
   * timed out.
   */
  async #roll(fault: Extract<Fault, { kind: "rolling-restart" }>): Promise<void> {
    const { clock } = this.#ensemble;
    for (const name of fault.servers) {
      if (!this.#inForce.has(fault) || this.#stopped) return;
      const server = this.#server(name);
      if (!server.isUp || server.host.paused) continue;
      server.crash();
      // No fault keeps the server dead, so this boots it again.
      this.#enforce();
      const deadline = clock.now() + servingMsMax * 1e6;
      while (server.role === "none" && clock.now() < deadline && this.#inForce.has(fault)) {
        await clock.sleep(pollMs);
      }
    }
  }

  #server(name: ServerName): EmbeddedServer {
    return this.#ensemble.servers.find((server) => server.name === name) as EmbeddedServer;
  }

  /** Applies the faults that are in force to the network and the servers. */
  #enforce(): void {
    if (this.#stopped) return;
    const { servers, route } = this.#ensemble;
    const inForce = [...this.#inForce];
    for (const server of servers) {
      for (const other of servers) {
        if (other !== server)
          route(server.id, other.id).setConditions(linkConditions(server.name, other.name, inForce));
      }
      this.#enforceOn(server, inForce);
    }
    this.#ensemble.settleSteps();
  }

  #enforceOn(server: EmbeddedServer, inForce: readonly Fault[]): void {
    const { clock } = this.#ensemble;
    const kinds = inForce.filter((fault) => serversOf(fault).includes(server.name)).map(({ kind }) => kind);
    server.setConditions(serverConditions(server.name, inForce));
    const throttledNs = throttledEventNs(server.name, inForce);
    if (throttledNs !== server.host.eventNs) clock.throttle(server.host, throttledNs);

    // ZooKeeper does nothing of its own on SIGTERM, so a stop ends these servers as a kill does.
    const mustBeDead = kinds.some(keepsDead);
    const losesUnsynced = kinds.some((kind) => traitsOf(kind).disk === "loses-unsynced");
    if (mustBeDead) server.crash(losesUnsynced ? "power" : "killed");
    if (kinds.some((kind) => traitsOf(kind).process === "frozen")) server.host.paused = true;
    else if (server.host.paused) clock.resume(server.host);

    if (server.hasCrashed && !mustBeDead && server.canBoot) server.boot();
  }
}

function faultsOn<K extends FaultKind>(
  server: ServerName,
  inForce: readonly Fault[],
  kind: K,
): readonly Extract<Fault, { kind: K }>[] {
  return inForce.filter(
    (fault): fault is Extract<Fault, { kind: K }> =>
      fault.kind === kind && "servers" in fault && fault.servers.includes(server),
  );
}

/** Two losses on one link are independent, delays add up, and a cut overrides a reset. */
function linkConditions(from: ServerName, to: ServerName, inForce: readonly Fault[]): LinkConditions {
  let status: LinkConditions["status"] = "open";
  let passingShare = 1;
  let delayMinMs = 0;
  let delayMaxMs = 0;
  const heldTypes: MessageType[] = [];
  for (const fault of inForce) {
    const hitsLink = linksOf(fault).some(([sender, receiver]) => sender === from && receiver === to);
    if (!hitsLink) continue;
    if (fault.kind === "partition") status = "cut";
    else if (fault.kind === "reset" && status === "open") status = "resets";
    else if (fault.kind === "hold") heldTypes.push(...fault.types);
    else if (fault.kind === "loss") passingShare *= 1 - fault.share;
    else if (fault.kind === "delay") {
      const [minMs, maxMs] = fault.delayMs;
      delayMinMs += minMs;
      delayMaxMs += maxMs;
    }
  }
  return { status, loss: 1 - passingShare, delayMs: [delayMinMs, delayMaxMs], heldTypes };
}

function serverConditions(server: ServerName, inForce: readonly Fault[]): ServerConditions {
  const fails = inForce.some((fault) => failsDisk(fault) && serversOf(fault).includes(server));
  const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
  return {
    disk: fails ? "failing" : "well",
    slowDiskMs: sum(faultsOn(server, inForce, "slow-disk").map(({ delayMs }) => delayMs)),
    clockOffsetMs: sum(faultsOn(server, inForce, "clock").map(({ offsetMs }) => offsetMs)),
    clockRate: faultsOn(server, inForce, "clock-rate").reduce((product, { rate }) => product * rate, 1),
  };
}

/** The time that the server takes for each event under its strictest throttle; 0 if it has none. */
function throttledEventNs(server: ServerName, inForce: readonly Fault[]): number {
  const shares = faultsOn(server, inForce, "cpu-throttle").map(({ share }) => share);
  if (shares.length === 0) return 0;
  const strictestShare = Math.max(processorShareMin, Math.min(...shares));
  return Math.round(eventNs / strictestShare);
}
