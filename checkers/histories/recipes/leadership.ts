import {
  type Event,
  type Zxid,
  countFrom,
  nodeName,
  parentPath,
  sequenceNumber,
} from "../../../model/index.ts";
import { candidatesPath, guardPath, oneLeader, parseTokens } from "../../../model/recipes/index.ts";
import { firstAtLeast } from "../../../model/ascending.ts";
import { blameFor, unknownBlame } from "../../verdicts/blame.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { readEvents } from "../zookeeper/history/read-events.ts";
import type { ZnodeCall } from "../zookeeper/history/calls.ts";
import type { ZookeeperHistory } from "../zookeeper/history/zookeeper-history.ts";
import { referTo } from "../zookeeper/history/describe.ts";
import { checkHolders } from "./holders.ts";
import { countCauses } from "../zookeeper/scan/gaps.ts";
import { buildTimeline, effectsOf } from "../zookeeper/scan/timeline.ts";
import { beginCheck } from "../../verdicts/checks/index.ts";
import { countContended } from "./contention.ts";

export interface LeadershipOptions {
  /** The parent of the candidates; by default that of the workload leader-election. */
  readonly candidates?: string;
  readonly guard?: string;
}

/**
 * Checks an election by the recipe (model/recipes/leader-election/history-form.ts): one client leads at a
 * time; at each zxid one candidate is the lowest; the guarded znode's tokens strictly increase. O(n log n).
 */
export function checkLeadership(events: readonly Event[], options: LeadershipOptions = {}): Verdict[] {
  const history = readEvents(events);
  return [
    checkLowestCandidate(events, history, options.candidates ?? candidatesPath),
    checkHolders(events, oneLeader),
    checkTokens(history, options.guard ?? guardPath),
  ];
}

/** One candidate is the lowest, as long as each new one gets a greater number than all before it. */
function checkLowestCandidate(events: readonly Event[], history: ZookeeperHistory, parent: string): Verdict {
  const { candidacies, parentCreatedAt } = candidaciesBelow(parent, history);
  const lowest = beginCheck("one-lowest-candidate");
  lowest.checked(candidacies.length);
  lowest.covered(Math.max(0, candidacies.length - 1));
  const decreases = findDecreasingNumbers(candidacies, parentCreatedAt);

  // A create may have no response, so a finding points to the first event that has reached its zxid.
  const advancing = decreases.length === 0 ? [] : eventsWithNewZxid(events);
  const zxids = advancing.map(({ zxid }) => zxid as Zxid);
  for (const { later, earlier } of decreases) {
    const { path, sequence, createdAt } = later;
    const isRepeated = sequence === earlier.sequence && path !== earlier.path;
    lowest.broken({
      kind: isRepeated ? "repeated-sequence-number" : "falling-sequence-number",
      details: {
        case: isRepeated ? "equal-candidates" : "falling-candidates",
        path,
        earlier: earlier.path,
      },
      at: advancing[firstAtLeast(zxids, createdAt)] ?? events.at(-1),
      blame: unknownBlame,
      path,
      zxid: createdAt,
    });
  }
  return lowest.verdict("at each zxid one candidate is the lowest", "candidates");
}

/** The events that show a greater zxid than all earlier events. */
function eventsWithNewZxid(events: readonly Event[]): Event[] {
  const selected: Event[] = [];
  let leastNewZxid: Zxid = 0;
  for (const event of events) {
    if (event.zxid === undefined || event.zxid < leastNewZxid) continue;
    selected.push(event);
    leastNewZxid = event.zxid + 1;
  }
  return selected;
}

/**
 * A leader writes its fencing token, a zxid, into the guarded znode, whose data is a list of tokens. A lower
 * token after a higher one means that a deposed leader could still write. So, in the order of the zxids:
 * - each list that is read or written strictly increases: [5, 9, 7] breaks that;
 * - the last token never falls from one list to the next: [5, 9] and then [5, 7] breaks that.
 */
function checkTokens(history: ZookeeperHistory, guard: string): Verdict {
  const guarantee = beginCheck("Fencing");
  const calls = history.calls.filter((call) => call.path === guard && call.outcome === "ok" && call.zxid > 0);
  calls.sort((a, b) => a.zxid - b.zxid);
  const writes = calls.filter(({ op }) => op === "setData");
  guarantee.covered(countContended(writes.map(({ session }) => ({ key: guard, client: session }))));

  let newest: { readonly token: Zxid; readonly call: ZnodeCall } | undefined;
  for (const call of calls) {
    const data = call.op === "setData" || call.op === "getData" ? call.data : undefined;
    if (typeof data !== "string") continue;
    const tokens = parseTokens(data);
    guarantee.checked();
    const completion = call.reply;
    if (tokens === undefined) {
      guarantee.broken({
        kind: "malformed-tokens",
        details: { operation: referTo(call), data },
        at: completion,
        blame: blameFor(call),
        path: guard,
      });
      continue;
    }

    const outOfOrder = tokens.find((token, i) => i > 0 && token <= (tokens[i - 1] ?? 0));
    if (outOfOrder !== undefined) {
      guarantee.broken({
        kind: "tokens-out-of-order",
        details: { operation: referTo(call), token: outOfOrder },
        at: completion,
        with: [call.invocation],
        blame: unknownBlame,
        path: guard,
      });
    }

    const last = tokens.at(-1);
    if (last === undefined) continue;
    if (newest !== undefined && last < newest.token) {
      guarantee.broken({
        kind: "guard-goes-back",
        details: { operation: referTo(call), token: last, earlier: newest.token },
        at: completion,
        with: [newest.call.invocation, newest.call.completion],
        blame: unknownBlame,
        path: guard,
      });
    }
    newest = { token: last, call };
  }
  return guarantee.verdict("the guarded znode accepts tokens only in increasing order", "lists of tokens");
}

/** The creation of one znode of a candidate. */
interface Candidacy {
  readonly path: string;
  readonly sequence: number;
  readonly createdAt: Zxid;
}

/**
 * The candidates below `parent` whose creation has a known zxid, and the zxids at which `parent` was created.
 */
function candidaciesBelow(
  parent: string,
  history: ZookeeperHistory,
): { candidacies: Candidacy[]; parentCreatedAt: Zxid[] } {
  const { commits, gaps } = buildTimeline(history, true);
  const candidacies: Candidacy[] = [];
  const parentCreatedAt: Zxid[] = [];
  for (const commit of commits) {
    for (const { path } of effectsOf(commit).filter(({ op }) => op === "create")) {
      const sequence = sequenceNumber(nodeName(path));
      if (path === parent) parentCreatedAt.push(commit.zxid);
      else if (sequence !== undefined && parentPath(path) === parent)
        candidacies.push({ path, sequence, createdAt: commit.zxid });
    }
  }
  // An unanswered request may have created it in a gap.
  gaps.all.forEach(({ upTo }, era) => {
    if (countCauses(gaps.causes("create", parent, era, era + 1)) > 0) parentCreatedAt.push(upTo);
  });
  return { candidacies, parentCreatedAt: parentCreatedAt.sort((a, b) => a - b) };
}

/** A candidate whose sequence number is not above that of an earlier one. */
interface SequenceDecrease {
  readonly later: Candidacy;
  /** The candidate with the greatest number before `later`. */
  readonly earlier: Candidacy;
}

/**
 * The numbers start again when the parent is created again, so only the candidates of one life of the parent
 * are compared. `parentCreatedAt` is ascending.
 */
function findDecreasingNumbers(
  candidacies: readonly Candidacy[],
  parentCreatedAt: readonly Zxid[],
): SequenceDecrease[] {
  const byCreation = candidacies.toSorted(
    (a, b) => a.createdAt - b.createdAt || countFrom(b.sequence, a.sequence),
  );
  // The number of its creations identifies a life of the parent.
  const lives = Map.groupBy(byCreation, ({ createdAt }) => firstAtLeast(parentCreatedAt, createdAt + 1));
  return [...lives.values()].flatMap(findDecreasesInOneLife);
}

function findDecreasesInOneLife(candidacies: readonly Candidacy[]): SequenceDecrease[] {
  const decreases: SequenceDecrease[] = [];
  let greatest: Candidacy | undefined;
  for (const candidacy of candidacies) {
    // Sequence numbers wrap around, so `countFrom` compares them.
    if (greatest === undefined || countFrom(greatest.sequence, candidacy.sequence) > 0) greatest = candidacy;
    else decreases.push({ later: candidacy, earlier: greatest });
  }
  return decreases;
}
