import { dirname } from "node:path";
import type { ReadServerLog } from "../../../checkers/index.ts";

/** A log, and the files that it was read from, in the order of their times. */
export interface FiledLog {
  readonly log: ReadServerLog;
  readonly parts: readonly { readonly path: string; readonly timeMs: number | undefined }[];
}

/**
 * Groups the logs that continue each other. By their names, `zookeeper-0.log` and `zookeeper-1.log` may be of
 * two servers, or of one whose log was rotated. They are of one if they lie in one folder and have one id,
 * and each ends before the next begins. Two disks with that id show that there are two servers after all.
 */
export function groupRotated<Log extends FiledLog>(
  logs: readonly Log[],
  idsOfDisks: readonly (number | undefined)[],
): readonly (readonly Log[])[] {
  const keyOf = ({ log: { id }, parts }: Log, position: number): string =>
    id === undefined || idsOfDisks.filter((each) => each === id).length > 1
      ? String(position)
      : `${id} ${dirname(parts[0]!.path)}`;
  return [...Map.groupBy(logs.entries(), ([position, log]) => keyOf(log, position)).values()].flatMap(
    (entries) => {
      const inOrder = entries.map(([, log]) => log).toSorted((one, other) => firstMs(one) - firstMs(other));
      const isOne = inOrder.slice(1).every((next, before) => lastMs(inOrder[before]!) <= firstMs(next));
      return isOne ? [inOrder] : entries.map(([, log]) => [log]);
    },
  );
}

/** NaN for a log without times, so that it continues no other. */
function firstMs({ parts }: FiledLog): number {
  return parts[0]!.timeMs ?? Number.NaN;
}

function lastMs({ log }: FiledLog): number {
  return log.incarnations?.at(-1)?.lastMs ?? Number.NaN;
}
