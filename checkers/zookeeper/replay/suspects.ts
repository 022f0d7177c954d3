import { parentPath } from "../../../model/sequential/znodes/index.ts";
import type { Contradiction } from "./step-replayer.ts";

/**
 * The servers whose wrong responses the replayed tree has adopted, by path. After that, a correct response of
 * another server contradicts the tree too, so it must not get the blame alone. "" stands for an unknown
 * server.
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
    // The result of a write comes from an unknown leader. If the tree is already suspect, that explains the
    // contradiction.
    const earlier = this.forPath(path);
    const ofWrite = earlier.length > 0 ? earlier : [""];
    const servers = step.isWrite ? ofWrite : [step.server];
    addSuspects(this.#ofZnode, path, servers);
    if (isAboutExistence) {
      addSuspects(this.#ofZnode, parentPath(path), servers);
      addSuspects(this.#ofSubtree, path, servers);
    }
    // The replay has not applied a contradicted multi, so its other znodes are wrong too.
    if (step.op === "multi")
      for (const part of step.operations) addSuspects(this.#ofZnode, part.path, servers);
  }

  /** The suspects of the znode itself, and those of the subtrees that contain it. */
  forPath(path: string): readonly string[] {
    const servers = [...(this.#ofZnode.get(path) ?? [])];
    for (let end = path.lastIndexOf("/"); end > 0; end = path.lastIndexOf("/", end - 1))
      servers.push(...(this.#ofSubtree.get(path.slice(0, end)) ?? []));
    return servers;
  }
}

function addSuspects(byPath: Map<string, Set<string>>, path: string, servers: readonly string[]): void {
  byPath.set(path, new Set([...(byPath.get(path) ?? []), ...servers]));
}
