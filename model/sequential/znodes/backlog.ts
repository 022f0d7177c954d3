import type { Event } from "../../history/events.ts";
import { checkReport } from "./history-fields.ts";
import type { EventDraft } from "./history-form.ts";
import { serversProcess } from "./server-facts.ts";

/** What a server reported while one connection flooded it: the event `backlog` of the process "servers". */
export type Backlog = {
  readonly server: string;
  readonly session: string;
  /** The requests that the client sent without waiting. */
  readonly sent: number;
  /** The server's globalOutstandingLimit. */
  readonly limit: number;
  /** The most of them that the server had read and not answered. Absent if that is unknown. */
  readonly held?: number;
};

export function backlogDraft(value: Backlog): EventDraft {
  return { process: serversProcess, type: "info", f: "backlog", value, server: value.server };
}

/** Undefined for other events. Throws InputError if a field is wrong. */
export function parseBacklog(event: Event): Backlog | undefined {
  if (event.process !== serversProcess || event.f !== "backlog") return undefined;
  checkReport(event);
  return event.value as Backlog;
}
