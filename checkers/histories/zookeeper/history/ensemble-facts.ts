import type {
  AuthId,
  ServerFact,
  ServerSettings,
  ServingRole,
  SessionEvent,
} from "../../../../model/index.ts";
import { type Zxid, epochOf } from "../../../../model/zxid.ts";
import type { Verdict } from "../../../verdicts/verdict.ts";
import { isSessionId, noIdentities, type ZnodeCall } from "./calls.ts";
import { declared } from "../../../verdicts/checks/index.ts";
import { conclude } from "../../../verdicts/conclude.ts";

type RoleFact = Extract<ServerFact, { f: "role" }>;
type Flag = Exclude<keyof ServerSettings, "digestUser" | "identities">;

/** What a history says about its servers (model/sequential/znodes/server-facts.ts). */
export class EnsembleFacts {
  readonly #roles: ReadonlyMap<string, readonly RoleFact[]>;
  readonly #settings = new Map<string, ServerSettings>();
  /** By epoch: its newest acknowledged transaction. */
  readonly #lastWrites = new Map<number, Zxid>();
  /** By name: the ids of the servers that have opened sessions under it. A load balancer has several. */
  readonly #ids = new Map<string, Set<string>>();

  constructor(
    facts: readonly ServerFact[],
    sessions: readonly { readonly event: SessionEvent }[],
    writes: readonly ZnodeCall[],
  ) {
    const roles = facts.filter((fact) => fact.f === "role");
    this.#roles = Map.groupBy(roles, ({ server }) => server);
    for (const fact of facts) if (fact.f === "settings") this.#settings.set(fact.server, fact);
    if (roles.length === 0) return;

    for (const { zxid } of writes)
      if (zxid > (this.#lastWrites.get(epochOf(zxid)) ?? 0)) this.#lastWrites.set(epochOf(zxid), zxid);
    for (const { event } of sessions)
      if (event.f === "connect" && !event.resumed && isSessionId(event.session))
        this.#ids.getOrInsertComputed(event.server, () => new Set()).add(openerOf(event.session));
  }

  /**
   * A server's role in an epoch; undefined if the history does not show it. A follower reports the zxid of an
   * earlier epoch until its own has a transaction. So its report counts only if that epoch went on.
   */
  roleOf(server: string, epoch: number): ServingRole | undefined {
    if ((this.#ids.get(server)?.size ?? 0) > 1) return undefined;
    const reports = (this.#roles.get(server) ?? []).filter(
      ({ role, lastZxid }) =>
        epochOf(lastZxid) === epoch && (role === "leader" || lastZxid < (this.#lastWrites.get(epoch) ?? 0)),
    );
    return reports.every(({ role }) => role === reports[0]!.role) ? reports[0]?.role : undefined;
  }

  /** Undefined if the history does not say. */
  hasLocalSessions(server: string): boolean | undefined {
    return this.#settings.get(server)?.localSessions ?? undefined;
  }

  /**
   * Servers enforce ACLs by default. False only if none does, because some of them should not be enough.
   * Undefined if a recorder has tried in vain to find it out.
   */
  get checksAcls(): boolean | undefined {
    if (this.#settings.size === 0 || this.#serversWith("checksAcls", true).length > 0) return true;
    return this.#serversWith("checksAcls", false).length > 0 ? false : undefined;
  }

  get hasOptimizedWatches(): boolean {
    return this.#serversWith("optimizedWatches", true).length > 0;
  }

  /** The user as whom each connection has logged in, although the history has no such addAuth. */
  get digestUser(): string | undefined {
    return [...this.#settings.values()][0]?.digestUser;
  }

  /** What each connection has from its handshake. */
  get identities(): readonly AuthId[] {
    return [...this.#settings.values()][0]?.identities ?? noIdentities;
  }

  /** Lists what the servers' settings, or a lack of facts, keep from being checked. Empty if nothing does. */
  verdicts(): readonly Verdict[] {
    const silent = [...this.#settings.keys()].filter((server) => !this.#roles.has(server));
    const local = this.#serversWith("localSessions", true);
    const unmoved = this.#serversWith("localSessions", null);
    const gaps = [
      this.checksAcls === false && "permissions, because the servers let these clients ignore ACLs",
      this.checksAcls === undefined && "permissions, because it is unknown whether the servers enforce ACLs",
      local.length > 0 &&
        `moves of sessions without an ephemeral znode, which are local on ${local.join(", ")}`,
      unmoved.length > 0 && `whether sessions are local on ${unmoved.join(", ")}`,
      this.hasOptimizedWatches && "persistent watches, which the servers refuse",
      silent.length > 0 && `the role of ${silent.join(", ")}, for lack of a response to srvr`,
    ].filter((gap) => gap !== false);
    if (gaps.length === 0) return [];
    return [
      conclude({
        ...declared("server-facts"),
        covered: this.#settings.size,
        detail: `not checked: ${gaps.join("; ")}`,
        findings: [],
        coverage: { examined: this.#settings.size, skipped: gaps.length },
        counts: { "not checked": gaps.length },
      }),
    ];
  }

  #serversWith(flag: Flag, value: boolean | null): readonly string[] {
    return [...this.#settings].filter(([, settings]) => settings[flag] === value).map(([server]) => server);
  }
}

/** The highest byte of a session's id is the id of the server that has opened it. */
function openerOf(session: string): string {
  return session.slice(2).padStart(16, "0").slice(0, 2);
}
