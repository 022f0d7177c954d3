import type { Variant } from "../../specification/index.ts";
import { rest, send, type Decision } from "../decisions.ts";
import type { ClientChanges, CorrectClient } from "../variant.ts";

/*
 * Configuration in a znode: one client writes it, and the others cache it and watch for changes.
 * Source: ZooKeeper Recipes and Solutions, Out-of-the-box Applications; Hunt et al., USENIX ATC 2010, §2.4.
 */

/** The recipe with a change: `zabcheck explore configuration --variant ./my-variant.ts`. */
export interface ConfigurationVariant extends Variant {
  readonly reader?: ClientChanges<ReaderState, "read", ReaderDecisions>;
  readonly writer?: ClientChanges<WriterState, "write", WriterDecisions>;
}

/** The version of a configuration whose znode does not exist. */
export const noVersion = -1;

/** What a reader knows. */
export type ReaderState =
  | { readonly phase: "unread" | "reading" }
  /** It reads once more whether the znode exists, and watches for its creation. */
  | { readonly phase: "looking" }
  /** It has the value that it last read, and a watch for the next change. */
  | { readonly phase: "settled"; readonly data: string; readonly version: number };

/** `read`: it reads, and keeps what it read up to date. */
type ReaderDecisions = CorrectClient<ReaderState, "read">;

/** A reader of the configuration at `path`. */
export function readerDecisions(path: string): ReaderDecisions {
  const read: Decision<ReaderState> = send(
    { phase: "reading" },
    { op: "getData", path, watch: true, sync: false },
  );
  const look: Decision<ReaderState> = send(
    { phase: "looking" },
    { op: "exists", path, watch: true, sync: false },
  );
  return {
    path,
    phases: ["unread", "reading", "looking", "settled"],
    allCommands: ["read"],
    start: { phase: "unread" },
    commands: ({ phase }) => (phase === "unread" ? ["read"] : []),
    decide(state, event) {
      switch (state.phase) {
        case "unread":
          return event.type === "command" ? read : rest(state);
        case "reading":
          if (event.type !== "response") return read;
          if (event.response.error !== null) return look;
          return rest({ phase: "settled", data: event.response.data, version: event.response.version });
        case "looking":
          if (event.type !== "response" || event.response.error === null) return read;
          return rest({ phase: "settled", data: "", version: noVersion });
        case "settled":
          // With a watch set, a disconnection alone loses nothing: the watch is set again on the next
          // connection.
          return event.type === "event" || event.type === "expired" ? read : rest(state);
      }
    },
  };
}

/** What the writer knows: the value that it is writing. */
export type WriterState =
  | { readonly phase: "idle" }
  | { readonly phase: "writing" | "creating"; readonly data: string };

/** `write`: the command's tag becomes the configuration. */
type WriterDecisions = CorrectClient<WriterState, "write">;

/**
 * The only writer of the configuration at `path`, so it can safely repeat an unanswered write. Creates the
 * znode if needed.
 */
export function writerDecisions(path: string): WriterDecisions {
  const write = (data: string): Decision<WriterState> =>
    send({ phase: "writing", data }, { op: "setData", path, data, version: -1 });
  const create = (data: string): Decision<WriterState> =>
    send({ phase: "creating", data }, { op: "create", path, data, ephemeral: false, sequential: false });
  return {
    path,
    phases: ["idle", "writing", "creating"],
    allCommands: ["write"],
    start: { phase: "idle" },
    commands: ({ phase }) => (phase === "idle" ? ["write"] : []),
    decide(state, event) {
      switch (state.phase) {
        case "idle":
          return event.type === "command" ? write(event.tag) : rest(state);
        case "writing":
          if (event.type !== "response") return write(state.data);
          return event.response.error === null ? rest({ phase: "idle" }) : create(state.data);
        case "creating":
          // If the znode exists, this client created it and the reply was lost.
          if (event.type !== "response") return write(state.data);
          return event.response.error === null ? rest({ phase: "idle" }) : write(state.data);
      }
    },
  };
}
