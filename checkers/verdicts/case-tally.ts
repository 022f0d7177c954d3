import type { ServerName } from "../../model/index.ts";
import type { CaseShare } from "./conclude.ts";

interface Cases {
  cases: number;
  skipped: number;
  forgiven: number;
  readonly reasons: Set<string>;
}

/** Counts a check's cases, in all and for each server. Healthy servers must not outvote a sick one. */
export class CaseTally {
  readonly #all = noCases();
  readonly #byServer = new Map<ServerName, Cases>();

  add(times: number, server?: ServerName): void {
    this.#all.cases += times;
    if (server) this.#byServer.getOrInsertComputed(server, noCases).cases += times;
  }

  /** Notes that some of the cases that were added were not judged. */
  mark(how: "skipped" | "forgiven", why: string, times: number, server?: ServerName): void {
    if (times === 0) return;
    for (const each of server
      ? [this.#all, this.#byServer.getOrInsertComputed(server, noCases)]
      : [this.#all]) {
      each[how] += times;
      each.reasons.add(why);
    }
  }

  /** Those of single servers come first, because they say more. */
  shares(unit: string): readonly CaseShare[] {
    return [...this.#byServer, [undefined, this.#all] as const].map(([server, { reasons, ...counts }]) => ({
      server,
      ...counts,
      unit,
      why: [...reasons].join("; or "),
    }));
  }
}

function noCases(): Cases {
  return { cases: 0, skipped: 0, forgiven: 0, reasons: new Set() };
}
