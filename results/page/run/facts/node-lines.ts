import { type Event, nameOfNode, nameOfProcess } from "../../../../model/history/index.ts";
import { lastSeenNs, tenuresIn } from "../../../../model/recipes/index.ts";
import { faultIntervals } from "../../../text/fault-intervals.ts";

/** A line that a node has written, or something that has happened to it. */
export interface NodeLine {
  /** Undefined in a log without times. */
  readonly seconds: number | undefined;
  readonly who: string;
  readonly text: string;
  /** True if zabcheck says it. */
  readonly isEvent: boolean;
}

const eventTexts: ReadonlyMap<string, string> = new Map([
  ["believes", "leads"],
  ["ended", "has exited"],
  ["missing", "has not connected again"],
]);

/** The nodes' logs by name, the faults and the claims, in the order of time. */
export function nodeLines(logs: ReadonlyMap<string, string>, events: readonly Event[]): readonly NodeLine[] {
  const written = [...logs].flatMap(([who, log]) =>
    log.split("\n").flatMap((line): readonly NodeLine[] => {
      const [, time, text = line] = /^ *(\d+\.\d{3}) (.*)$/s.exec(line) ?? [];
      return text === ""
        ? []
        : [{ seconds: time === undefined ? undefined : Number(time), who, text, isEvent: false }];
    }),
  );
  const eventAt = (timeNs: number, who: string, text: string): NodeLine => ({
    seconds: timeNs / 1e9,
    who,
    text,
    isEvent: true,
  });
  const faults = faultIntervals(events).flatMap(({ label, startNs, endNs }) => [
    eventAt(startNs, "fault", label),
    eventAt(endNs, "fault", `${label} ends`),
  ]);
  const ofNodes = events.flatMap(({ process, f, time }) => {
    const [who, text] = [nameOfNode(process), eventTexts.get(f)];
    return who === undefined || text === undefined ? [] : eventAt(time, who, text);
  });
  const lastSeen = tenuresIn(events).map((tenure) =>
    eventAt(
      Math.max(tenure.begin.time, lastSeenNs(tenure)),
      nameOfProcess(tenure.process),
      "is last seen to lead",
    ),
  );
  const order = ({ seconds = Number.MAX_VALUE }: NodeLine): number => seconds;
  return [...written, ...faults, ...ofNodes, ...lastSeen].sort((a, b) => order(a) - order(b));
}
