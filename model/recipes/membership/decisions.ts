import { childPath } from "../../sequential/index.ts";
import type { Variant } from "../../specification/index.ts";
import { rest, send, type Decision } from "../decisions.ts";
import type { ClientChanges, CorrectClient } from "../variant.ts";

/*
 * Group membership: a member is an ephemeral znode, and consumers cache the list of members, with a watch.
 * Source: ZooKeeper Recipes and Solutions, Group Membership; Hunt et al., USENIX ATC 2010, §2.4.
 *
 * The file has both roles. `memberDecisions` is one member, which joins and leaves. `memberListDecisions` is
 * a consumer, which reads the list. A decision either `send`s a request, or `rest`s in a state without one.
 */

/** The recipe with a change: `zabcheck explore membership --variant ./my-variant.ts`. */
export interface MembershipVariant extends Variant {
  readonly member?: ClientChanges<MemberState, MemberCommand, MemberDecisions>;
  readonly consumer?: ClientChanges<MemberListState, "read", MemberListDecisions>;
}

export type MemberState = { readonly phase: "outside" | "joining" | "member" | "leaving" };
export type MemberCommand = "join" | "leave";
type MemberDecisions = CorrectClient<MemberState, MemberCommand>;

/** A member of the group at `path`. `name` must be unique, so that a create or a delete is safe to repeat. */
export function memberDecisions(path: string, name: string): MemberDecisions {
  const ownPath = childPath(path, name);
  const join: Decision<MemberState> = send(
    { phase: "joining" },
    { op: "create", path: ownPath, data: "", ephemeral: true, sequential: false },
  );
  const leave: Decision<MemberState> = send(
    { phase: "leaving" },
    { op: "delete", path: ownPath, version: -1 },
  );
  return {
    path,
    phases: ["outside", "joining", "member", "leaving"],
    allCommands: ["join", "leave"],
    start: { phase: "outside" },
    commands({ phase }) {
      if (phase === "outside") return ["join"];
      return phase === "member" ? ["leave"] : [];
    },
    decide({ phase }, event) {
      // The znode ended with the old session, so the client is outside until its user says "join" again.
      if (event.type === "expired") return rest({ phase: "outside" });
      switch (phase) {
        case "outside":
          return event.type === "command" && event.command === "join" ? join : rest({ phase });
        case "joining":
          if (event.type === "disconnected") return join;
          // NodeExists counts as success: this client has created the znode before, and lost the reply.
          return event.type === "response" ? rest({ phase: "member" }) : rest({ phase });
        case "member":
          return event.type === "command" && event.command === "leave" ? leave : rest({ phase });
        case "leaving":
          if (event.type === "disconnected") return leave;
          return event.type === "response" ? rest({ phase: "outside" }) : rest({ phase });
      }
    },
  };
}

/** What a consumer knows: the list that it last read. */
export type MemberListState =
  | { readonly phase: "unread" | "reading" }
  | { readonly phase: "settled"; readonly members: readonly string[] };

/** `read`: it reads the list, and keeps it up to date. */
type MemberListDecisions = CorrectClient<MemberListState, "read">;

/** A consumer of the list of members. */
export function memberListDecisions(path: string): MemberListDecisions {
  const read: Decision<MemberListState> = send(
    { phase: "reading" },
    { op: "getChildren", path, watch: true, sync: false },
  );
  return {
    path,
    phases: ["unread", "reading", "settled"],
    allCommands: ["read"],
    start: { phase: "unread" },
    commands: ({ phase }) => (phase === "unread" ? ["read"] : []),
    decide(state, event) {
      switch (state.phase) {
        case "unread":
          return event.type === "command" ? read : rest(state);
        case "reading":
          // A read that failed or was not answered has left no watch, so the consumer must repeat it.
          if (event.type !== "response" || event.response.error !== null) return read;
          return rest({ phase: "settled", members: event.response.children });
        case "settled":
          // A watch fires only once, and ends with its session. In both cases a new read sets a new one. A
          // disconnection needs no read, because the watch is set again on the next connection.
          return event.type === "event" || event.type === "expired" ? read : rest(state);
      }
    },
  };
}
