import type { Event, InitialZnode, SessionEvent, WatchEventType, Zxid } from "../../../../model/index.ts";
import type { RecordedEvents } from "../../../verdicts/recorded-events.ts";
import type { KindOfChange } from "../../../verdicts/sentences/index.ts";
import type { EnsembleFacts } from "./ensemble-facts.ts";
import type { FaultPeriods } from "./fault-periods.ts";
import type { UnknownRequest } from "./operation-kinds.ts";
import type { CallLists } from "./call-lists.ts";
import type { ZnodeCall } from "./calls.ts";

export interface WatchCall {
  readonly index: number;
  readonly type: WatchEventType;
  readonly path: string;
  readonly session: string;
  /** "" if unknown. */
  readonly server: string;
  /** -1 if the server does not send it. */
  readonly zxid: Zxid;
}

/** The events that confirm a removeWatches report no change. */
export const changeByEvent: { readonly [type in string]?: KindOfChange } = {
  NodeCreated: "created",
  NodeDeleted: "deleted",
  NodeDataChanged: "data",
  NodeChildrenChanged: "children",
};

export const eventByChange: { readonly [type in KindOfChange]: WatchEventType } = {
  created: "NodeCreated",
  deleted: "NodeDeleted",
  data: "NodeDataChanged",
  children: "NodeChildrenChanged",
};

export interface SessionCall {
  readonly index: number;
  readonly event: SessionEvent;
}

/** The response to a read that is not a call, or to a ping. Its zxid shows how far its server was. */
export interface OtherResponse {
  readonly index: number;
  /** The index of its request. */
  readonly invokedAt: number;
  readonly f: string;
  readonly path: string;
  readonly session: string;
  readonly server: string;
  readonly zxid: Zxid;
}

/** A history in the form that the checks of ZooKeeper's guarantees use. */
export interface ZookeeperHistory extends CallLists {
  readonly events: RecordedEvents;
  /** True if the indexes show that the first events were cut off. */
  readonly lacksBeginning: boolean;
  /** In the order of their invocations. */
  readonly calls: readonly ZnodeCall[];
  /** The events for which `isReport` is true. */
  readonly reports: readonly Event[];
  readonly watches: readonly WatchCall[];
  readonly sessions: readonly SessionCall[];
  readonly faults: FaultPeriods;
  readonly facts: EnsembleFacts;
  /** What the servers had before their first transaction, if the history states it. */
  readonly initialZnodes: readonly InitialZnode[];
  /** The sessions that have owned a znode, and so cannot be local. */
  readonly globalSessions: ReadonlySet<string>;
  /** By session: the index of the event at which a fault has closed it. */
  readonly endedByFault: ReadonlyMap<string, number>;
  /** The handshakes that did not lead to a connection. */
  readonly attempts: readonly SessionCall[];
  /**
   * The number of invocations that are not calls, by name: clients' operations above znodes, and reads that
   * no check uses.
   */
  readonly otherOperationCounts: ReadonlyMap<string, number>;
  /** The number of failures whose outcome is unknown because their error is, by its text as JSON. */
  readonly unknownErrorCounts: ReadonlyMap<string, number>;
  readonly otherResponses: readonly OtherResponse[];
  /** The first request that is not an operation of ZooKeeper, and its position for messages. */
  readonly unknown: UnknownRequest | undefined;
}
