import { inWords } from "../plural.ts";
import {
  nameOf,
  type Breach,
  type BreachDescription,
  type Picture,
  type PictureItem,
  type PicturePart,
  type Server,
} from "../specification/index.ts";
import { describeZxid } from "./messages.ts";
import type { Read } from "./state.ts";
import { txnEqual, zxidEqual, type ZabTransaction } from "./zxid.ts";

/** Each server with its role, its epochs and its history. What a server had earlier and has no more is lost. */
export function picture(now: Read, earlier: readonly Read[]): Picture {
  return serversOf(now).map((i): PicturePart => {
    const history = now.history[i];
    const has = history.map((txn, index): PictureItem => ({
      text: textOf(txn),
      state: index < now.lastCommitted[i].index ? "committed" : "on disk",
      ...(isAmbiguous(now, txn) ? { notes: [`value ${txn.value}`] } : {}),
    }));
    const had = new Set(earlier.flatMap((state) => state.history[i].map(textOf)));
    const lost = [...had].filter((text) => !has.some((item) => item.text === text));
    const leader = now.connectInfo[i];
    return {
      name: nameOf(i),
      ...roleOf(now, i),
      epoch: now.currentEpoch[i],
      facts: [
        ...(leader === null ? [] : [`follows ${nameOf(leader)}`]),
        ...(now.role[i] === "LEADING" ? [`followers: ${followersOf(now, i).join(", ") || "none"}`] : []),
        ...(now.acceptedEpoch[i] === now.currentEpoch[i] ? [] : [`accepted epoch ${now.acceptedEpoch[i]}`]),
        ...(now.role[i] === "LOOKING" ? [] : [now.zabState[i].toLowerCase()]),
      ],
      rows: [{ label: "log", items: [...has, ...lost.map((text) => ({ text, state: "lost" as const }))] }],
    };
  });
}

function roleOf(now: Read, i: Server): Pick<PicturePart, "role" | "tone"> {
  if (now.role[i] === "LOOKING") return { role: "looking", tone: "looks" };
  if (now.role[i] === "FOLLOWING") return { role: "follower", tone: "follows" };
  return now.zabState[i] === "DISCOVERY"
    ? { role: "elected", tone: "looks" }
    : { role: "leader", tone: "leads" };
}

/** What is wrong at the end of a counterexample. */
export function finding({ property, parameters, before, now }: Breach<Read>): BreachDescription | undefined {
  const [i, j] = parameters as readonly [Server, Server];
  const [one = "", other = ""] = (parameters as readonly Server[]).map(nameOf);
  const about = (sentence: string, ...txns: readonly (ZabTransaction | undefined)[]): BreachDescription => ({
    sentence,
    marked: [one, other, ...txns.flatMap((txn) => (txn === undefined ? [] : [textOf(txn)]))].filter(Boolean),
  });
  switch (property) {
    case "Leadership1":
      return about(`${one} and ${other} both lead epoch ${now.currentEpoch[i]}`);
    case "Leadership2": {
      const index = now.epochLeader.findIndex(({ size }) => size > 1);
      const marked = [...now.epochLeader[index]!].map(nameOf);
      return { sentence: `${inWords(marked)} have both led epoch ${index + 1}`, marked };
    }
    case "PrefixConsistency":
    case "Agreement":
    case "TotalOrder": {
      const [mine, theirs] = [committed(now, i), committed(now, j)];
      const at = mine.findIndex((txn, index) => index < theirs.length && !txnEqual(txn, theirs[index]!));
      const [a, b] = [mine[at], theirs[at]];
      if (a === undefined || b === undefined) return undefined;
      return zxidEqual(a.zxid, b.zxid)
        ? about(`${one} and ${other} have committed different writes as ${textOf(a)}`, a)
        : about(`${one} has committed ${textOf(a)} where ${other} has committed ${textOf(b)}`, a, b);
    }
    case "Integrity": {
      const txn = committed(now, i).find(
        (each) => !now.proposalMsgsLog.some(({ zxid, data }) => txnEqual(each, { zxid, value: data })),
      );
      return txn && about(`${one} has committed ${textOf(txn)}, which no leader has proposed`, txn);
    }
    case "LocalPrimaryOrder":
    case "GlobalPrimaryOrder": {
      const order = committed(now, i).map(textOf).join(", ");
      return about(`${one} has committed ${order}, which is not the order of the proposals`);
    }
    case "PrimaryIntegrity": {
      const txn = missing(committed(now, j), committed(now, i));
      return txn && about(`${one} leads without ${textOf(txn)}, which ${other} has committed`, txn);
    }
    case "CommittedPrefixNeverTruncated": {
      const txn = missing(committed(before, i), now.history[i]);
      return txn && about(`${one} loses ${textOf(txn)}, which it had committed`, txn);
    }
    case "CommitIndexMonotone": {
      const txn = committed(before, i).at(-1);
      return txn && about(`${one} takes back its commit of ${textOf(txn)}`, txn);
    }
    case "EpochsMonotone": {
      const epoch = now.currentEpoch[i] < before.currentEpoch[i] ? "currentEpoch" : "acceptedEpoch";
      return about(`${one} goes back from epoch ${before[epoch][i]} to epoch ${now[epoch][i]}`);
    }
    case "ShouldNotBeTriggered": {
      const actor = nameOf(now.pc[1] as Server);
      return { sentence: `${actor} meets a case that the protocol considers impossible`, marked: [actor] };
    }
    case "EstablishedLeader":
      return { sentence: "No server can become an established leader any more" };
    case "LeaderIsEstablished":
      return about(`${one} has a quorum, but is never established`);
    case "RequestCommits":
    case "EveryRequestCommits": {
      const txn = now.history[i][now.lastCommitted[i].index] ?? now.history[i].at(-1);
      return txn && about(`${one} has a quorum, but that quorum never commits ${textOf(txn)}`, txn);
    }
    default:
      return undefined;
  }
}

function serversOf({ role }: Read): readonly Server[] {
  return Object.keys(role) as unknown as readonly Server[];
}

function followersOf(now: Read, i: Server): readonly string[] {
  return [...now.learners[i].without(i)].map(nameOf);
}

function textOf({ zxid }: ZabTransaction): string {
  return describeZxid(zxid);
}

function committed(now: Read, i: Server): readonly ZabTransaction[] {
  return now.history[i].slice(0, now.lastCommitted[i].index);
}

function missing(
  some: readonly ZabTransaction[],
  from: readonly ZabTransaction[],
): ZabTransaction | undefined {
  return some.find((txn) => !from.some((each) => txnEqual(each, txn)));
}

/** Whether some server has another write with the same zxid. */
function isAmbiguous(now: Read, txn: ZabTransaction): boolean {
  return serversOf(now).some((i) =>
    now.history[i].some(({ zxid, value }) => zxidEqual(zxid, txn.zxid) && value !== txn.value),
  );
}
