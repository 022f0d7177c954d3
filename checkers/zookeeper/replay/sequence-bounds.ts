import { countFrom, parentPath, sequenceNumber } from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import { searchFirst, searchIndex } from "../../ascending.ts";
import { appendTo } from "../../collections.ts";
import { afterAllZxids, initialZxid } from "../../zxids.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";

interface NumberedZnode {
  readonly number: number;
  readonly zxid: Zxid;
}

/**
 * The zxids between which a sequential node was created, according to acknowledged nodes with lower and
 * higher numbers. If /q/n-3 was created at zxid 10 and /q/n-6 at 20, then /q/n-4 was created between them.
 */
export class SequenceBounds {
  /** The acknowledged sequential children of each parent, in the order of their numbers. */
  readonly #byParent = new Map<string, NumberedZnode[]>();

  constructor({ creates, deletedPaths }: Pick<ZookeeperHistory, "creates" | "deletedPaths">) {
    for (const step of creates) {
      if (step.outcome !== "ok" || !step.hasOwnZxid || !step.createsSequential) continue;
      const { createdPath, path, zxid } = step;
      const number = sequenceNumber(createdPath, path);
      const parent = parentPath(createdPath);
      // A parent that is created again starts from 0 again.
      if (number === undefined || deletedPaths.has(parent)) continue;
      appendTo(this.#byParent, parent, { number, zxid });
    }
    for (const siblings of this.#byParent.values()) {
      // The numbers are Java ints and wrap around, so they are ordered by their distance from one of them.
      const origin = siblings[0]!.number;
      siblings.sort((a, b) => countFrom(origin, a.number) - countFrom(origin, b.number));
    }
  }

  /** The open interval of zxids for the node at `path`. The client requested the path `requested`. */
  zxidBoundsOf(path: string, requested: string): { readonly above: Zxid; readonly below: Zxid } {
    const siblings = this.#byParent.get(parentPath(path));
    const number = sequenceNumber(path, requested);
    if (siblings === undefined || number === undefined) return { above: initialZxid, below: afterAllZxids };

    const lowerCount = searchIndex(siblings, (sibling) => countFrom(number, sibling.number) >= 0);
    const previous = siblings[lowerCount - 1];
    const next = searchFirst(siblings, (sibling) => countFrom(number, sibling.number) > 0);
    return { above: previous?.zxid ?? initialZxid, below: next?.zxid ?? afterAllZxids };
  }
}
