import { type Event, EventTable } from "../../model/history/index.ts";
import { isReport, readEvents } from "../histories/zookeeper/history/read-events.ts";
import type { ZookeeperHistory } from "../histories/zookeeper/index.ts";

/** A history in the forms that checks read. Each is made when a check first asks for it. */
export interface HistorySource {
  /** All events. A history that has stayed in its file must be loaded for this. */
  readonly events: readonly Event[];
  /** The same in columns. If the history has stayed in its file, each value is read from there. */
  readonly table: EventTable;
  /** Faults, changes of connections and facts: what is neither an operation nor a watch event. */
  readonly reports: readonly Event[];
  readonly calls: ZookeeperHistory;
  readonly isInMemory: boolean;
}

/** `calls` saves the parsing, if the caller has done that. */
export function historyInMemory(
  history: readonly Event[] | EventTable,
  calls?: ZookeeperHistory,
): HistorySource {
  let [table, events] = history instanceof EventTable ? [history, undefined] : [undefined, history];
  let reports = calls?.reports;
  const allEvents = (): readonly Event[] => (events ??= table!.select());
  return {
    get events() {
      return allEvents();
    },
    get table() {
      return (table ??= EventTable.of(allEvents()));
    },
    get reports() {
      return (reports ??= allEvents().filter(isReport));
    },
    get calls() {
      return (calls ??= readEvents(allEvents()));
    },
    isInMemory: true,
  };
}

/** For what `readZookeeperFile` has read. */
export function historyInFile(calls: ZookeeperHistory, table: EventTable): HistorySource {
  let loaded: readonly Event[] | undefined;
  return {
    get events() {
      return (loaded ??= calls.events.all());
    },
    table,
    reports: calls.reports,
    calls,
    get isInMemory() {
      return loaded !== undefined;
    },
  };
}
