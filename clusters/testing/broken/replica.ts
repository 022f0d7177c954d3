import {
  type AuthId,
  type LocalRequest,
  type WatchEvent,
  type ZnodeResponse,
  ZnodeServer,
  type Zxid,
} from "../../../model/index.ts";
import type { Defect } from "./defects.ts";
import { type BrokenLeader, type Commit, changesIn, noChange, superUser } from "./leader.ts";

/** A client's connection, as its replica sees it. */
export interface Watcher {
  readonly session: string;
  readonly identities: readonly AuthId[];
  notify(event: WatchEvent): void;
  hangUp(): void;
}

const slowMs = 300;

/** One server's tree and watches. It applies its leader's log a little later. */
export class BrokenReplica {
  readonly name: string;
  readonly watchers: Set<Watcher> = new Set();
  leader: BrokenLeader;
  readonly #defect: Defect;
  readonly #server: ZnodeServer<Watcher>;
  #applied = 0;
  /** Each waits until this many transactions are applied. */
  #waiting: { readonly count: number; readonly resume: () => void }[] = [];
  #isCatchingUp = false;
  #isMuted = false;
  #skipsAcls = false;
  /** The multi of which it has applied only the first write. */
  #halved: Commit | undefined;

  constructor(name: string, leader: BrokenLeader, defect: Defect) {
    this.name = name;
    this.leader = leader;
    this.#defect = defect;
    this.#server = new ZnodeServer<Watcher>({
      deliver: (watcher, event) => this.#deliver(watcher, event),
      identities: ({ identities }) => (this.#skipsAcls ? superUser : identities),
      session: ({ session }) => session,
    });
  }

  get zxid(): Zxid {
    return this.#server.tree.lastProcessedZxid;
  }

  /** True if this replica has the defects of one server. */
  get isOdd(): boolean {
    return this.name === "s2";
  }

  /** Drops its clients, and takes the leader's tree. */
  follow(leader: BrokenLeader): void {
    for (const watcher of this.watchers) watcher.hangUp();
    this.leader = leader;
    this.#server.restore(leader.tree);
    this.#applied = leader.log.length;
    this.#waiting = [];
  }

  disconnect(watcher: Watcher): void {
    this.watchers.delete(watcher);
    this.#server.disconnect(watcher);
  }

  read(request: LocalRequest, watcher: Watcher): ZnodeResponse {
    const defect = this.#defect;
    if (request.op === "setWatches" && defect.actsAs("setwatches-ignored"))
      return { error: null, zxid: this.zxid, result: {} };
    const skipsMissed = request.op === "setWatches" && defect.actsAs("setwatches-no-replay");
    const response = this.#server.respond(
      skipsMissed ? { ...request, relativeZxid: Infinity } : request,
      watcher,
    );
    if (response.error !== "NoAuth" || !this.isOdd || !defect.actsAs("acl-reads-on-one")) return response;
    this.#skipsAcls = true;
    const permitted = this.#server.respond(request, watcher);
    this.#skipsAcls = false;
    return permitted;
  }

  /** Calls `resume` when it has all that the leader has committed by now. */
  sync(resume: () => void): void {
    const count = this.leader.log.length;
    if (count === this.#applied || (this.isOdd && this.#defect.actsAs("sync-noop"))) resume();
    else this.#waiting.push({ count, resume });
  }

  /** Applies the next transactions when they are due. */
  catchUp(delayMs: number = 1): void {
    if (this.#isCatchingUp) return;
    this.#isCatchingUp = true;
    setTimeout(() => {
      this.#isCatchingUp = false;
      this.#applyDue();
    }, delayMs);
  }

  #applyDue(): void {
    const lagMs = this.isOdd && this.#defect.is("sync-noop", "accepts-ahead") ? slowMs : 0;
    for (let commit; (commit = this.leader.log[this.#applied]) !== undefined;) {
      const { header, body, origin } = commit;
      if (Date.now() < header.timeMs + lagMs) return this.catchUp();
      const [first, second] = changesIn(body);
      if (
        this.isOdd &&
        second !== undefined &&
        this.#halved !== commit &&
        this.#defect.actsAs("multi-not-isolated")
      ) {
        this.#halved = commit;
        this.#server.apply(header, first!);
        return this.catchUp(30);
      }

      const response = this.#apply(commit);
      this.#applied++;
      if (origin?.server === this.name) origin.respond(response);
      if (body.type === "closeSession")
        for (const watcher of this.watchers) if (watcher.session === header.session) watcher.hangUp();
      for (const { resume } of this.#waiting.filter(({ count }) => count === this.#applied)) resume();
      this.#waiting = this.#waiting.filter(({ count }) => count > this.#applied);
    }
  }

  #apply({ header, body }: Commit): ZnodeResponse {
    const defect = this.#defect;
    const endsOwner = body.type === "closeSession" && this.#server.tree.ephemeralsOf(header.session).size > 0;
    const skipsCreate = this.isOdd && body.type === "create" && defect.actsAs("replica-skips", 1);
    if (skipsCreate || (this.isOdd && endsOwner && defect.actsAs("ephemeral-on-one"))) {
      const response = this.#server.tree.copy().apply(header, body);
      this.#server.apply(header, noChange);
      return response;
    }

    this.#isMuted = endsOwner && defect.actsAs("no-event-on-expiry");
    const response = this.#server.apply(header, body);
    this.#isMuted = false;
    if (this.isOdd && body.type === "setData" && defect.is("replica-doubles-often")) {
      const previous = this.leader.log
        .slice(0, this.#applied)
        .findLast((each) => each.body.type === "setData" && each.body.path === body.path);
      if (previous !== undefined && defect.actsAs("replica-doubles-often", 20)) {
        this.#server.apply(previous.header, previous.body);
        this.#server.apply(header, noChange);
      }
    }
    return response;
  }

  #deliver(watcher: Watcher, event: WatchEvent): void {
    if (this.isOdd && this.#defect.actsAs("event-after-data")) setTimeout(() => watcher.notify(event), 100);
    else if (!this.#isMuted) watcher.notify(event);
  }
}
