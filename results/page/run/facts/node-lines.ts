import { probedTenures } from "../../../../checkers/histories/applications/index.ts";
import type { Incident } from "../../../../checkers/verdicts/incidents/index.ts";
import { type Event, nameOfNode, nameOfProcess } from "../../../../model/history/index.ts";
import { lastSeenNs } from "../../../../model/recipes/index.ts";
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
  ["ended", "has exited"],
  ["restarted", "has exited, and starts again"],
  ["missing", "has not connected again"],
]);

/** Who says the line of an incident. */
export const violation = "violation";

/** The nodes' logs by name, the faults, the claims and an incident, in the order of time. */
export function nodeLines(
  logs: ReadonlyMap<string, string>,
  events: readonly Event[],
  incident?: Pick<Incident, "startNs" | "summary">,
): readonly NodeLine[] {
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
  const faults = faultIntervals(events, Infinity).flatMap(({ label, startNs, endNs }) => [
    eventAt(startNs, "fault", label),
    ...(endNs === Infinity ? [] : [eventAt(endNs, "fault", `${label} ends`)]),
  ]);
  const ofNodes = events.flatMap(({ process, f, time }) => {
    const [who, text] = [nameOfNode(process), eventTexts.get(f)];
    return who === undefined || text === undefined ? [] : eventAt(time, who, text);
  });
  const claims = [...probedTenures(events).values()].flat().flatMap((tenure) => {
    const { process, begin, key } = tenure;
    const who = nameOfProcess(process);
    return [
      eventAt(begin.time, who, key === undefined ? "leads" : `holds ${key}`),
      eventAt(
        Math.max(begin.time, lastSeenNs(tenure)),
        who,
        `is last seen to ${key === undefined ? "lead" : `hold ${key}`}`,
      ),
    ];
  });
  const violations =
    incident?.startNs === undefined ? [] : [eventAt(incident.startNs, violation, incident.summary)];
  const order = ({ seconds = Number.MAX_VALUE }: NodeLine): number => seconds;
  return [...written, ...faults, ...ofNodes, ...claims, ...violations].sort((a, b) => order(a) - order(b));
}

/** The lines of one node, or of all, that have each word of the query. Faults and the violation always stay. */
export function selectLines(
  lines: readonly NodeLine[],
  node: string | undefined,
  query: string,
): readonly NodeLine[] {
  const words = query.toLowerCase().split(/\s+/);
  return lines.filter(({ who, text, isEvent }) => {
    if (isEvent && (who === "fault" || who === violation)) return true;
    return (node ?? who) === who && words.every((word) => text.toLowerCase().includes(word));
  });
}
