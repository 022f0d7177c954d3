import { parentPath } from "../../../model/sequential/znodes/index.ts";
import { type Step, unknownServer } from "../history/steps.ts";
import type { Contradiction } from "./step-replayer.ts";

/**
 * The servers whose wrong responses the replayed tree has adopted, by path. For example, s1 wrongly finds no
 * /a, so the replay reports that and removes /a. A correct read of /a from s2 now contradicts the tree, too.
 * s1 is a *suspect* for /a, so s2 does not get the blame alone.
 */
export class SuspectServers {
  readonly #ofZnode = new Map<string, Set<string>>();
  /** For znodes whose existence is disputed. That affects all znodes below them. */
  readonly #ofSubtree = new Map<string, Set<string>>();

  constructor(contradictions: readonly Contradiction[] = []) {
    for (const contradiction of contradictions) this.add(contradiction);
  }

  /** Call it in the order of the replay. */
  add({ step, path, isAboutExistence }: Contradiction): void {
    const servers = this.#serversBehind(step, path);
    addSuspects(this.#ofZnode, path, servers);
    if (isAboutExistence) {
      // The parent's list of children is then in dispute, and so is every znode below.
      addSuspects(this.#ofZnode, parentPath(path), servers);
      addSuspects(this.#ofSubtree, path, servers);
    }
    // The replay has not applied a contradicted multi, so its other znodes are wrong too.
    if (step.op === "multi")
      for (const part of step.operations) addSuspects(this.#ofZnode, part.path, servers);
  }

  /** The servers that may have caused a contradicted response. */
  #serversBehind(step: Step, path: string): readonly string[] {
    if (!step.isWrite) return [step.server];
    // If the tree is already suspect, that explains the contradiction. Otherwise the leader has decided the
    // result of the write, and the history does not say which server that was.
    const earlierSuspects = this.forPath(path);
    return earlierSuspects.length > 0 ? earlierSuspects : [unknownServer];
  }

  /** The suspects of the znode itself, and those of the subtrees that contain it. */
  forPath(path: string): readonly string[] {
    const servers = [...(this.#ofZnode.get(path) ?? [])];
    // For /a/b/c, this visits /a/b and then /a.
    for (let end = path.lastIndexOf("/"); end > 0; end = path.lastIndexOf("/", end - 1))
      servers.push(...(this.#ofSubtree.get(path.slice(0, end)) ?? []));
    return servers;
  }
}

function addSuspects(byPath: Map<string, Set<string>>, path: string, servers: readonly string[]): void {
  byPath.set(path, new Set([...(byPath.get(path) ?? []), ...servers]));
}
