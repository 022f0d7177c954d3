import { noOwner, ownerKind } from "./znode.ts";

const noPaths: ReadonlySet<string> = new Set();

/** The paths of the znodes that the server deletes by itself, grouped by their `ephemeralOwner`. */
export class OwnerIndex {
  readonly containers: Set<string> = new Set();
  readonly ttls: Set<string> = new Set();
  readonly #ephemeralsBySession = new Map<string, Set<string>>();

  ephemeralsOf(session: string): ReadonlySet<string> {
    return this.#ephemeralsBySession.get(session) ?? noPaths;
  }

  add(path: string, owner: string): void {
    if (owner === noOwner) return;
    const kind = ownerKind(owner);
    if (kind === "container") this.containers.add(path);
    else if (kind === "ttl") this.ttls.add(path);
    else {
      const paths = this.#ephemeralsBySession.get(owner);
      if (paths === undefined) this.#ephemeralsBySession.set(owner, new Set([path]));
      else paths.add(path);
    }
  }

  remove(path: string, owner: string): void {
    if (owner === noOwner) return;
    const kind = ownerKind(owner);
    if (kind === "container") this.containers.delete(path);
    else if (kind === "ttl") this.ttls.delete(path);
    else {
      const paths = this.#ephemeralsBySession.get(owner);
      paths?.delete(path);
      if (paths?.size === 0) this.#ephemeralsBySession.delete(owner);
    }
  }

  /** Forgets a session, and returns the paths that it owned, if any. */
  removeSession(session: string): Set<string> | undefined {
    const paths = this.#ephemeralsBySession.get(session);
    this.#ephemeralsBySession.delete(session);
    return paths;
  }

  copy(): OwnerIndex {
    const copy = new OwnerIndex();
    for (const path of this.containers) copy.containers.add(path);
    for (const path of this.ttls) copy.ttls.add(path);
    for (const [session, paths] of this.#ephemeralsBySession) {
      copy.#ephemeralsBySession.set(session, new Set(paths));
    }
    return copy;
  }
}
