import type { Event } from "../history/events.ts";
import { fieldsOf } from "../json.ts";
import type { EventDraft } from "../sequential/index.ts";
import { type ProgramEvent, programProcess } from "./program-events.ts";

/*
 * THE HISTORY OF AN ELECTION OR A LOCK is the same for a model, for our own clients and for somebody else's program. It has
 *
 * - every client's requests, watch events and connections (model/sequential/znodes/history-form.ts);
 * - events of the process "program-N" (program-events.ts): `session` says which session client N uses from here on,
 *   `believes` that it claims to lead or to hold the lock, and `believes-no-more` that it has withdrawn that claim;
 * - operations of the process "client-N" (client-operations.ts), which last while it waits for its turn.
 */

/** What a client says when it claims to lead, or to hold a lock. A program need not say any of it. */
export type Claim = {
  /** Its fencing token. */
  readonly token?: number;
  /** The path of the znode that gives it the role. */
  readonly znode?: string;
  /** Which lock, if there are several. */
  readonly key?: string;
  /** True for a reader, which excludes only writers. */
  readonly shared?: boolean;
};

/** Client `client` claims the role from here on, or withdraws its claim if that is undefined. */
export function claimDraft(client: number, claim: Claim | undefined): EventDraft {
  const f: ProgramEvent = claim === undefined ? "believes-no-more" : "believes";
  return { process: programProcess(client), type: "info", f, value: claim ?? null };
}

/** Client `client` uses this session from here on; or whoever ended the session says so, although the client may not know. */
export function clientSessionDraft(client: number, f: "session" | "session-ended", session: string): EventDraft {
  return { process: programProcess(client), type: "info", f, value: session };
}

/** What an event `believes` says. Malformed fields are left out. */
export function claimOf({ value }: Event): Claim {
  const { token, znode, key, shared } = fieldsOf(value);
  return {
    ...(typeof token === "number" && { token }),
    ...(typeof znode === "string" && { znode }),
    ...(typeof key === "string" && { key }),
    ...(shared === true && { shared }),
  };
}
