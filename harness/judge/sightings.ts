import { diskFindingsOf, type Verdict } from "../../checkers/index.ts";
import {
  type Event,
  type Json,
  type ServerName,
  fieldsOf,
  positionOf,
  serverName,
} from "../../model/index.ts";

/** Where and when a violation shows. A verdict can have several sightings, with different causes. */
export interface Sighting {
  /** The servers that may be at fault. Empty if the verdict names none. */
  readonly servers: readonly ServerName[];
  /** In ns of the history's time. For a lost write, the time of its acknowledgement. Infinite for disks at the end of a run. */
  readonly time: number;
  /** True for a write that all of these servers lack. */
  readonly isLoss?: true;
  /** For a lost write without an acknowledgement: the server on which a client has read it, at `time`. */
  readonly readOn?: ServerName | undefined;
}

const ofLosses: ReadonlySet<string> = new Set(["acknowledged-writes", "acknowledged-on-disk"]);

/** These checks find that two disks differ, but cannot tell which one is wrong. */
const ofPairs: ReadonlySet<string> = new Set(["same-transaction", "prefixes-agree", "digests"]);

/** The sightings of a verdict, as far as its evidence lists them; at least one. */
export function sightingsOf(verdict: Verdict, events: readonly Event[]): readonly Sighting[] {
  const { name, detail, evidence, violation, messages = [] } = verdict;
  const listed = ofLosses.has(name) ? lostWrites(evidence, events) : onDisks(verdict);
  if (listed.length > 0) return listed;
  const message = messages.find(({ isUnexplained }) => isUnexplained === true);
  if (message !== undefined)
    return [{ servers: serversIn(`${message.from} ${message.to}`), time: message.time * 1e9 }];
  const answering = violation?.events.flatMap(({ server }) => server ?? []) ?? [];
  return [
    { servers: serversIn([detail, ...answering].join(" ")), time: violation?.earliest?.time ?? Infinity },
  ];
}

/** The servers that a text names. An older run's "server-1" counts as "s1". */
export function serversIn(text: string): readonly ServerName[] {
  const names = text.match(/\b(?:s|server[- ])\d+\b/g) ?? [];
  return [...new Set(names.map((name) => serverName(positionOf(name))))];
}

function lostWrites(evidence: Json | undefined, history: readonly Event[]): readonly Sighting[] {
  return (Array.isArray(evidence) ? evidence : []).map(fieldsOf).map(({ missingOn, events }) => {
    const [sent, known] = (Array.isArray(events) ? events : []).map((index) => history[Number(index)]);
    const isRead = known?.process !== sent?.process || known?.f !== sent?.f;
    return {
      servers: serversIn(String(missingOn)),
      time: known?.time ?? 0,
      isLoss: true,
      readOn: isRead ? serversIn(known?.server ?? "")[0] : undefined,
    };
  });
}

function onDisks(verdict: Verdict): readonly Sighting[] {
  return diskFindingsOf(verdict)
    .filter(({ severity }) => severity === "violation" || severity === "defect")
    .map(({ server, text }) => ({
      servers: serversIn(String(ofPairs.has(verdict.name) ? [server, text] : server)),
      time: Infinity,
    }));
}
