import { InputError } from "../../errors.ts";
import type { Event } from "../../history/events.ts";
import { checkReport } from "./history-fields.ts";
import type { EventDraft } from "./history-form.ts";
import { bareNode } from "./new-node.ts";
import { isValidPath, parentPath } from "./paths.ts";
import { serversProcess } from "./server-facts.ts";
import { type TreeOptions, ZnodeTree } from "./tree.ts";
import type { PersistedZnode } from "./znode.ts";

/**
 * A znode that all servers have before the first transaction. It is persistent, empty and open to all, and
 * its zxids and times are 0. A history states it in an event "initial-znode" of the process "servers".
 */
export type InitialZnode = {
  readonly path: string;
  readonly version: number;
  readonly aversion: number;
  /** How many children were ever created in it. That is the number of its next sequential child. */
  readonly creates: number;
};

const eventName = "initial-znode";

export function initialZnodeDraft(znode: InitialZnode): EventDraft {
  return { process: serversProcess, type: "info", f: eventName, value: znode };
}

/** Undefined for other events. Throws InputError if a field is wrong. */
export function parseInitialZnode(event: Event): InitialZnode | undefined {
  if (event.process !== serversProcess || event.f !== eventName) return undefined;
  checkReport(event);
  return event.value as InitialZnode;
}

/** A new server's tree with these znodes. Throws InputError unless each is new and follows its parent. */
export function initialTree(
  znodes: readonly InitialZnode[] = [],
  { digests = false }: Pick<TreeOptions, "digests"> = {},
): ZnodeTree {
  const nodes = new Map<string, PersistedZnode>(new ZnodeTree().entries());
  for (const { path, version, aversion, creates } of znodes) {
    if (!isValidPath(path) || nodes.has(path) || !nodes.has(parentPath(path)))
      throw new InputError(
        `the initial znode ${JSON.stringify(path)} cannot be created`,
        "state each znode once, and after its parent",
      );
    nodes.set(path, { ...bareNode(""), version, aversion, creates });
  }
  return ZnodeTree.restore(nodes, new Map(), 0, digests);
}
