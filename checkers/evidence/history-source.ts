import type { Event } from "../../model/history/index.ts";
import { isReport, readEvents } from "../histories/zookeeper/history/read-events.ts";
import type { ZookeeperHistory } from "../histories/zookeeper/index.ts";

/** A history in the three forms that checks read. Each is made when a check first asks for it. */
export interface HistorySource {
  /** All events. A history that has stayed in its file must be loaded for this. */
  readonly events: readonly Event[];
  /** Faults, changes of connections and facts: what is neither an operation nor a watch event. */
  readonly reports: readonly Event[];
  readonly calls: ZookeeperHistory;
  readonly isInMemory: boolean;
}

/** `calls` saves the parsing, if the caller has done that. */
export function historyInMemory(events: readonly Event[], calls?: ZookeeperHistory): HistorySource {
  let reports = calls?.reports;
  return {
    events,
    get reports() {
      return (reports ??= events.filter(isReport));
    },
    get calls() {
      return (calls ??= readEvents(events));
    },
    isInMemory: true,
  };
}

/** For what `readZookeeperFile` has read. */
export function historyInFile(calls: ZookeeperHistory): HistorySource {
  let events: readonly Event[] | undefined;
  return {
    get events() {
      return (events ??= calls.events.all());
    },
    reports: calls.reports,
    calls,
    get isInMemory() {
      return events !== undefined;
    },
  };
}
