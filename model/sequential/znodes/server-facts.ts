import type { Event } from "../../history/events.ts";
import { fieldsOf } from "../../json.ts";
import type { Zxid } from "../../zxid.ts";
import { checkReport } from "./history-fields.ts";
import type { EventDraft } from "./history-form.ts";
import type { ServingRole } from "./codes.ts";
import type { AuthId } from "./operations.ts";

/*
 * What a recorder has found out about the servers themselves. These are events of the process "servers", type
 * info, with the evidence `server`:
 *
 *   role           {server, role, lastZxid}: what the server has said in response to `srvr`
 *   settings       {server, localSessions, checksAcls, optimizedWatches, digestUser?, identities?}
 *   admin-command  {server, command, failure?}: a command of its admin server, while it served
 *
 * A history may lack them. Checks then use only what its responses prove.
 */
export const serversProcess = "servers";

/** The settings that change a server's responses. Null means that the recorder could not find it out. */
export type ServerSettings = {
  /** A session that this server opens stays on it until it creates an ephemeral znode. */
  readonly localSessions: boolean | null;
  /** False with skipACL, and if the clients are super users. */
  readonly checksAcls: boolean | null;
  /** WatchManagerOptimized, which has no persistent watches. */
  readonly optimizedWatches: boolean | null;
  /** Each connection logs in as this user of the scheme digest. The history lacks those requests. */
  readonly digestUser?: string;
  /** Each connection has these from its handshake, by a certificate or by SASL. */
  readonly identities?: readonly Pick<AuthId, "scheme" | "id">[];
};

export type ServerFact = { readonly server: string } & (
  | { readonly f: "role"; readonly role: ServingRole; readonly lastZxid: Zxid }
  | ({ readonly f: "settings" } & ServerSettings)
  | { readonly f: "admin-command"; readonly command: string; readonly failure?: string }
);

/** The event that records a fact. */
export function serverFactDraft({ f, ...value }: ServerFact): EventDraft {
  return { process: serversProcess, type: "info", f, value, server: value.server };
}

const unknownSettings = { localSessions: null, checksAcls: null, optimizedWatches: null };

/** Parses a fact about a server; undefined for other events. Throws InputError if a field is wrong. */
export function parseServerFact(event: Event): ServerFact | undefined {
  const { process, f, value } = event;
  if (process !== serversProcess || !["role", "settings", "admin-command"].includes(f)) return undefined;
  checkReport(event);
  return { ...(f === "settings" && unknownSettings), ...fieldsOf(value), f } as ServerFact;
}
