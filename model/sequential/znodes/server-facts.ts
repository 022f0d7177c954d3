import { EventError } from "../../errors.ts";
import type { Event } from "../../history/events.ts";
import type { Zxid } from "../../zxid.ts";
import { integer, objectOf } from "./history-fields.ts";
import type { EventDraft } from "./history-form.ts";

/*
 * What a recorder has found out about the servers themselves. These are events of the process "servers", type
 * info, with the evidence `server`:
 *
 *   role      {role, lastZxid}: what the server has said in response to `srvr`
 *   settings  {localSessions, checksAcls, optimizedWatches, digestUser?}
 *
 * A history may lack them. Checks then use only what its responses prove.
 */
export const serversProcess = "servers";

export const servingRoles = ["leader", "follower", "observer", "standalone"] as const;
export type ServingRole = (typeof servingRoles)[number];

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
};

export type ServerFact = { readonly server: string } & (
  | { readonly f: "role"; readonly role: ServingRole; readonly lastZxid: Zxid }
  | ({ readonly f: "settings" } & ServerSettings)
);

/** The event that records a fact. */
export function serverFactDraft({ f, server, ...value }: ServerFact): EventDraft {
  return { process: serversProcess, type: "info", f, value, server };
}

/** Parses a fact about a server; undefined for other events. Throws InputError if a field is wrong. */
export function parseServerFact(event: Event): ServerFact | undefined {
  const { process, f, server } = event;
  if (process !== serversProcess) return undefined;
  const wrong = (field: string, expected: string): EventError =>
    new EventError(
      event.index,
      `${field} is wrong in an event of "${serversProcess}"`,
      `expected ${expected}`,
    );
  if (f !== "role" && f !== "settings") throw wrong("f", "role or settings");
  if (server === undefined) throw wrong("server", "the name of a server");

  const fields = objectOf(event);
  if (f === "role") {
    const role = servingRoles.find((each) => each === fields["role"]);
    if (role === undefined) throw wrong("role", servingRoles.join(", "));
    return { f, server, role, lastZxid: integer(event, fields, "lastZxid") };
  }
  const flag = (field: string): boolean | null => {
    const value = fields[field] ?? null;
    if (value !== null && typeof value !== "boolean") throw wrong(field, "true, false or null");
    return value;
  };
  const { digestUser } = fields;
  return {
    f,
    server,
    localSessions: flag("localSessions"),
    checksAcls: flag("checksAcls"),
    optimizedWatches: flag("optimizedWatches"),
    ...(typeof digestUser === "string" ? { digestUser } : {}),
  };
}
