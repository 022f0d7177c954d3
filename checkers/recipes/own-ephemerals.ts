import { type Event, isFinalRead, type Json, pairOperations } from "../../model/index.ts";
import { hindranceOf } from "../../model/recipes/index.ts";
import { hindered } from "../sentences/index.ts";
import type { Verdict } from "../verdict.ts";
import { GuaranteeCheck } from "../guarantee-check.ts";

/**
 * Checks ephemeral znodes as their clients see them, without zxids. A session finds its own ephemeral znode on any server,
 * unless a client requested its deletion. When all sessions have ended, the final lists of the children of `parent` contain
 * none, unless something hindered the servers and so may have delayed the expiry. O(n).
 */
export function checkOwnEphemerals(events: readonly Event[], parent: string): Verdict[] {
  const stay = new GuaranteeCheck(
    "own-ephemerals-stay",
    "A session finds the ephemeral znodes that it created.",
  );
  const go = new GuaranteeCheck("ephemerals-go", "Ephemeral znodes are gone when their session has ended.");
  const hindrance = hindranceOf(events);
  const operations = pairOperations(events);
  const made = new Map<string, Event>();
  const deleted = new Set(
    operations.filter(({ f }) => f === "delete").map(({ invocation }) => text(invocation, "path")),
  );
  for (const { f, invocation, completion } of operations) {
    const path = text(invocation, "path");
    if (completion === undefined) continue;
    if (f === "create" && completion.type === "ok") made.set(path, completion);
    if (f === "exists" || f === "sync+exists") {
      const own = made.get(path);
      const isOwn = own?.session !== undefined && own.session === completion.session;
      if (!isOwn || deleted.has(path)) continue;
      if (completion.type === "ok") stay.checked();
      else if (completion.error === "NoNode") {
        stay.broken({
          kind: "missing-ephemeral",
          details: { session: String(own.session), path, server: completion.server },
          at: completion,
          with: [own, invocation],
          path,
        });
      }
    }
    if (f !== "sync+getChildren" || path !== parent || completion.type !== "ok") continue;
    if (!isFinalRead(invocation)) continue;
    go.checked();
    for (const child of (fields(completion)["children"] ?? []) as readonly string[]) {
      const own = made.get(`${parent}/${child}`);
      go.broken({
        kind: "surviving-ephemeral",
        details: { name: child },
        at: completion,
        with: [own, invocation],
        path: `${parent}/${child}`,
        doubt: hindered(hindrance),
      });
    }
  }
  return [
    stay.verdict("a session finds the ephemeral znodes that it made", "looks"),
    go.verdict("ephemeral znodes are gone when their sessions are over", "final lists"),
  ];
}

function fields({ value }: Event): { readonly [name: string]: Json } {
  return typeof value === "object" && value !== null ? (value as { readonly [name: string]: Json }) : {};
}

function text(event: Event, name: string): string {
  return String(fields(event)[name] ?? "");
}
