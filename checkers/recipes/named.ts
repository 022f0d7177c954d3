import { bystanders, type Event, EventError, lockFunction, lockFunctions } from "../../model/index.ts";
import { combinedFindings } from "../combined-findings.ts";
import type { Verdict } from "../verdict.ts";
import { checkZookeeper, checksRequest } from "../zookeeper/index.ts";
import { checkByKey } from "./by-key.ts";
import { checkBarriers } from "./barriers.ts";
import { checkQueue } from "./collections.ts";
import { checkUniqueIds } from "./unique-ids.ts";
import { checkLeadership } from "./leadership.ts";
import { checkLocks, type LockCheckOptions } from "./locks.ts";
import { checkMembership } from "./membership.ts";

type Check = (events: readonly Event[], options?: LockCheckOptions) => readonly Verdict[];

/** A check that is more than one sequential specification, with the name that `--as` takes. */
export interface NamedCheck {
  readonly name: string;
  /** Whether it looks at operations of this name. */
  covers(f: string): boolean;
  /** Throws InputError for an operation that it does not know. */
  readonly check: Check;
}

/** The specifications of `namedSpecifications` are checked by linearizability instead. */
export const namedChecks: readonly NamedCheck[] = [
  { name: "zookeeper", covers: checksRequest, check: (events) => checkZookeeper(events) },
  {
    name: "election",
    covers: checksRequest,
    check: (events) => [...checkLeadership(events), ...checkZookeeper(events)],
  },
  recipe("lock", lockFunctions, checkLocks, (f) => lockFunction(f) !== undefined),
  recipe("recipe-queue", ["enqueue", "dequeue", "drain"], checkQueue),
  recipe("barrier", ["enter", "leave"], checkBarriers),
  recipe("membership", ["join", "leave", "members"], checkMembership),
  recipe("ids", ["generate"], (events) => checkUniqueIds(events)),
  recipe("increasing-ids", ["generate"], (events) => checkUniqueIds(events, { increasing: true })),
];

/** A check of some operations. Other requests to ZooKeeper are counted but not checked. */
function recipe(
  name: string,
  functions: readonly string[],
  check: Check,
  knows: (f: string) => boolean = (f) => functions.includes(f),
): NamedCheck {
  return {
    name,
    covers: knows,
    check: (events, options) => {
      let others = 0;
      for (const { index, process, type, f, session } of events) {
        if (type !== "invoke" || bystanders.has(process) || knows(f)) continue;
        others++;
        if (session !== undefined) continue;
        throw new EventError(
          index,
          `${name} knows no operation ${JSON.stringify(f)}, only ${functions.join(", ")}`,
          "choose what the history is about with --as",
        );
      }

      const isAnswered = events.some(({ type, f }) => type === "ok" && knows(f));
      const isAsked = events.some(({ type, f }) => type === "invoke" && knows(f));
      return checkByKey(events, (keyEvents) => check(keyEvents, options)).map((verdict): Verdict => {
        const counts =
          others === 0 ? verdict.counts : { ...verdict.counts, "calls of ZooKeeper not checked": others };
        const counted = counts === undefined ? verdict : { ...verdict, counts };
        if (isAnswered || !isAsked || verdict.verdict !== "holds") return counted;
        const detail = "no operation was answered, so nothing was tested";
        return { name: verdict.name, verdict: "unknown", detail, ...combinedFindings([verdict]) };
      });
    },
  };
}
