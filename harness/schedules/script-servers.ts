import type { Cluster, ServerRole } from "../../clusters/index.ts";
import type { Link, ServerName } from "../../model/index.ts";
import { linksBetween } from "./links.ts";
import { type Poller, stepError } from "./script-poller.ts";
import type { AwaitedRole, MessageSelection, ScheduleStep } from "./step.ts";

/**
 * Finds the servers that steps name. A letter keeps its server from `assignLetters` on, so L stays the same
 * server after an election. The name "leader" is looked up again each time.
 */
export class ScriptServers {
  readonly #cluster: Cluster;
  readonly #poller: Poller;
  readonly #letters = new Map<string, ServerName>();

  constructor(cluster: Cluster, poller: Poller) {
    this.#cluster = cluster;
    this.#poller = poller;
  }

  get letters(): ReadonlyMap<string, ServerName> {
    return this.#letters;
  }

  /** L is the leader, and A, B, ... are the others. */
  async assignLetters(): Promise<void> {
    const leader = await this.#poller.poll("a leader", () => this.#leader());
    this.#letters.set("L", leader);
    const others = this.#cluster.servers.filter((server) => server !== leader);
    for (const [i, server] of others.entries())
      this.#letters.set(String.fromCodePoint("A".codePointAt(0)! + i), server);
  }

  /** Throws OperationError if there is no such server. */
  async resolveOne(name: string): Promise<ServerName> {
    if (name === "leader") return await this.#poller.poll("a leader", () => this.#leader());
    const server = this.#letters.get(name) ?? name;
    const { servers, spares } = this.#cluster;
    if (servers.includes(server) || spares.includes(server)) return server;
    const letters = [...this.#letters].map(([letter, each]) => `${letter} (${each})`).join(", ");
    throw stepError(`there is no server ${name}`, `there are ${letters}`);
  }

  /** Also accepts "all". */
  async resolve(name: string): Promise<readonly ServerName[]> {
    return name === "all" ? this.#cluster.servers : [await this.resolveOne(name)];
  }

  async resolveLinks({ from, to }: MessageSelection): Promise<readonly Link[]> {
    return linksBetween(await this.resolve(from), await this.resolve(to));
  }

  async #leader(): Promise<ServerName | undefined> {
    const roles = await this.#cluster.roles();
    return [...roles].find(([, role]) => matchesRole("leads", role))?.[0];
  }
}

export function matchesRole(wantedRole: AwaitedRole, role: ServerRole): boolean {
  switch (wantedRole) {
    case "leads":
      return role === "leader" || role === "standalone";
    case "follows":
      return role === "follower" || role === "observer";
    case "serves":
      return role !== "none";
    case "is down":
      return role === "none";
  }
}

export function namesLetter(step: ScheduleStep): boolean {
  const isLetter = (name: string): boolean => /^[A-Z]$/.test(name);
  if ("server" in step) return isLetter(step.server);
  return "from" in step && (isLetter(step.from) || isLetter(step.to));
}
