import { type EventDraft, redact, redactData, watchesProcess } from "../../model/index.ts";
import { isClientProcess } from "../../model/recipes/index.ts";

/**
 * An event as a run stores it. Notes and failures of programs and faults may quote a command with a secret in
 * it. Paths and values must stay as they are, because checks compare them between events.
 */
export function redactEvent(event: EventDraft): EventDraft {
  const { process, type, error } = event;
  if (type === "invoke" || type === "ok") return event;
  if (typeof process === "number" || process === watchesProcess) return event;
  if (!isClientProcess(process)) return redactData(event);
  return error === undefined ? event : { ...event, error: redact(error) };
}
