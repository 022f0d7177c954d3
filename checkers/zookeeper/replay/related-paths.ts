import { parentPath } from "../../../model/sequential/znodes/index.ts";
import type { Step } from "../history/steps.ts";
import type { UnansweredWrite } from "./unanswered-writes.ts";

/**
 * Groups paths that an unseen transaction can connect: the paths of one multi, a node that may have been
 * created or deleted and its parent, and the ephemeral nodes of one session. Union-find (Tarjan, JACM 22(2),
 * 1975).
 *
 * The search uses it to prune: if a response about one path is unexplained, other choices can only help if
 * they are about a path of the same group.
 */
export class RelatedPaths {
  /** From each path towards the root of its group, which links to itself. */
  readonly #links = new Map<string, string>();

  constructor(candidates: readonly UnansweredWrite[], creates: readonly Step[]) {
    for (const { requests } of candidates) {
      const [first] = requests;
      for (const request of requests) {
        if (request.op === "create" || request.op === "delete")
          this.#union(request.path, parentPath(request.path));
        // Joining every part with the first one puts all paths of a multi into one group.
        if (first !== undefined) this.#union(first.path, request.path);
      }
    }
    this.#joinEphemerals(creates);
  }

  /** Joins each ephemeral node with its parent, and with the other nodes of its session. */
  #joinEphemerals(creates: readonly Step[]): void {
    const sessionsByPath = new Map<string, Set<string>>();
    const firstPathBySession = new Map<string, string>();
    for (const step of creates) {
      if (!step.createsEphemeral) continue;
      const { path, session } = step;

      // A session may create the same path many times. Joining it once is enough.
      let joinedSessions = sessionsByPath.get(path);
      if (joinedSessions === undefined) {
        joinedSessions = new Set();
        sessionsByPath.set(path, joinedSessions);
        this.#union(path, parentPath(path));
      }
      if (!joinedSessions.has(session)) {
        joinedSessions.add(session);
        const firstPath = firstPathBySession.get(session);
        if (firstPath === undefined) firstPathBySession.set(session, path);
        else this.#union(path, firstPath);
      }

      // A sequential create asks for /q/n- and gets /q/n-0000000007. Usually that path has no entry, and
      // counts as part of its parent's group. If an unanswered write has given it one, it must be joined
      // here.
      if (step.outcome === "ok" && this.#links.has(step.createdPath)) this.#union(path, step.createdPath);
    }
  }

  /** True if both paths are in one group. */
  related(a: string, b: string): boolean {
    return this.#find(this.#selfOrParent(a)) === this.#find(this.#selfOrParent(b));
  }

  /** A child that no unseen transaction affects directly belongs to its parent's group. */
  #selfOrParent(path: string): string {
    return this.#links.has(path) ? path : parentPath(path);
  }

  /** The root of the path's group. */
  #find(path: string): string {
    let root = path;
    while (this.#linkOf(root) !== root) root = this.#linkOf(root);

    // Path compression: each entry on the way now links directly to the root.
    let current = path;
    while (current !== root) {
      const next = this.#linkOf(current);
      this.#links.set(current, root);
      current = next;
    }
    return root;
  }

  /** A path without an entry is a group of its own. */
  #linkOf(path: string): string {
    return this.#links.get(path) ?? path;
  }

  #union(a: string, b: string): void {
    if (!this.#links.has(a)) this.#links.set(a, a);
    if (!this.#links.has(b)) this.#links.set(b, b);
    this.#links.set(this.#find(a), this.#find(b));
  }
}
