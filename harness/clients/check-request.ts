import { EventError, type EventDraft, InputError } from "../../model/index.ts";
import { checkedOperation } from "../../model/sequential/znodes/index.ts";

const hint = "docs/zookeeper-history.md lists the requests and their fields";

/** Throws InputError for a request that no server could take. No compiler may have seen a user's workload. */
export function checkRequest({ process, type, f, value }: EventDraft): void {
  try {
    if (checkedOperation({ index: 0, time: 0, process, type, f, value }) !== undefined) return;
  } catch (error) {
    throw error instanceof EventError ? new InputError(error.problem, hint) : error;
  }
  throw new InputError(`a request has the unknown op '${f}'`, hint);
}
