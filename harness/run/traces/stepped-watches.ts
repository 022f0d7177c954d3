import type { WatchEvent, ZnodeRequest, ZnodeResponse, Zxid } from "../../../model/index.ts";

interface Watch {
  readonly kind: "data" | "exists" | "children";
  readonly path: string;
  /** Of the read that set it. */
  readonly zxid: Zxid;
}

const firedBy: { readonly [type: string]: readonly Watch["kind"][] } = {
  NodeCreated: ["exists"],
  NodeDataChanged: ["data"],
  NodeChildrenChanged: ["children"],
  NodeDeleted: ["data", "children"],
};

/**
 * The watches of a client whose events can be lost. An event uses up its watches when it arrives, but gives
 * them back if the connection ends before the client has taken it.
 */
export class SteppedWatches {
  #watches: Watch[] = [];
  /** Recorded events that the caller has not taken yet, with the watches that they used up. */
  readonly #arrived: { readonly event: WatchEvent; readonly watches: readonly Watch[] }[] = [];

  /** Adds the watch that a read has set, unless the client has it already. */
  addFrom(request: ZnodeRequest, response: ZnodeResponse): void {
    const watch = watchOf(request, response);
    if (watch === undefined) return;
    const isKnown = this.#watches.some(({ kind, path }) => kind === watch.kind && path === watch.path);
    if (!isKnown) this.#watches.push(watch);
  }

  /** Removes all watches, and returns them. */
  takeAll(): readonly Watch[] {
    return this.#watches.splice(0);
  }

  restore(watch: Watch): void {
    this.#watches.push(watch);
  }

  fire(event: WatchEvent): void {
    const watches = this.#watches.filter(
      ({ kind, path }) => path === event.path && firedBy[event.type]?.includes(kind),
    );
    this.#watches = this.#watches.filter((watch) => !watches.includes(watch));
    this.#arrived.push({ event, watches });
  }

  /** Returns false if no such event has arrived. */
  takeEvent(type: WatchEvent["type"], path: string): boolean {
    const index = this.#arrived.findIndex(({ event }) => event.type === type && event.path === path);
    if (index === -1) return false;
    this.#arrived.splice(index, 1);
    return true;
  }

  /** The client has not seen the events that it has not taken, so it still has their watches. */
  loseEvents(): void {
    const lostEvents = this.#arrived.splice(0);
    this.#watches.unshift(...lostEvents.flatMap(({ watches }) => watches));
  }
}

function watchOf(request: ZnodeRequest, { error, zxid }: ZnodeResponse): Watch | undefined {
  if (!("watch" in request) || request.watch !== true) return undefined;
  const { op, path } = request;
  if (error === null) return { kind: op === "getChildren" ? "children" : "data", path, zxid };
  return op === "exists" ? { kind: "exists", path, zxid } : undefined;
}
