import { countFrom, parentPath, sequenceNumber } from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import { firstThat } from "../../ascending.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";

interface NumberedZnode {
  readonly number: number;
  readonly zxid: Zxid;
}

/**
 * The zxids between which a sequential node was created, according to acknowledged nodes with lower and
 * higher numbers.
 */
export class SequenceBounds {
  readonly #byParent = new Map<string, NumberedZnode[]>();

  constructor({ creates, deletedPaths }: Pick<ZookeeperHistory, "creates" | "deletedPaths">) {
    for (const step of creates) {
      if (step.outcome !== "ok" || !step.hasOwnZxid || !step.createsSequential) continue;
      const { createdPath, path, zxid } = step;
      const number = sequenceNumber(createdPath, path);
      const parent = parentPath(createdPath);
      // A parent that is created again starts from 0 again.
      if (number === undefined || deletedPaths.has(parent)) continue;
      const siblings = this.#byParent.get(parent);
      if (siblings === undefined) this.#byParent.set(parent, [{ number, zxid }]);
      else siblings.push({ number, zxid });
    }
    for (const siblings of this.#byParent.values()) {
      const [first] = siblings as [NumberedZnode];
      siblings.sort((a, b) => countFrom(first.number, a.number) - countFrom(first.number, b.number));
    }
  }

  /** The open interval of zxids for the node at `path`. The client requested the path `requested`. */
  zxidBoundsOf(path: string, requested: string): { readonly above: Zxid; readonly below: Zxid } {
    const siblings = this.#byParent.get(parentPath(path));
    const number = sequenceNumber(path, requested);
    if (siblings === undefined || number === undefined) return { above: 0, below: Infinity };
    const after = (at: number): number => countFrom(number, (siblings[at] as NumberedZnode).number);
    const from = firstThat(siblings.length, (at) => after(at) >= 0);
    const to = firstThat(siblings.length, (at) => after(at) > 0);
    return { above: siblings[from - 1]?.zxid ?? 0, below: siblings[to]?.zxid ?? Infinity };
  }
}
