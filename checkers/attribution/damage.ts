import type { ServerDefect } from "../../model/defects/index.ts";
import { type Finding, findingKinds } from "../../model/findings/index.ts";
import type { Event, ServerName } from "../../model/index.ts";
import { groupBy } from "../group-by.ts";
import { ListedEvents } from "../recorded-events.ts";
import { endOfTime } from "../time-units.ts";
import type { Facts } from "./facts.ts";
import type { MetTrigger } from "./met-trigger.ts";
import type { Sighting } from "./symptoms.ts";
import { touchedZnodes } from "./touched-znodes.ts";

/** Findings that name the transactions which a disk lacks, or should not have. */
const kindsWithZxidRange: ReadonlySet<Finding["kind"]> = new Set([
  "records-behind-end",
  "hole-in-log",
  "epoch-end-missing",
  "uncommitted-kept",
  "write-not-on-quorum",
]);

/** Findings about a write that a quorum had, and no longer has. */
const quorumLosses: ReadonlySet<Finding["kind"]> = new Set(["write-not-on-quorum", "lost-write"]);

/** One occurrence of a known defect. */
interface Incident {
  readonly defect: ServerDefect;
  readonly trigger: MetTrigger;
  readonly symptoms: readonly Finding[];
}

/**
 * The wrong data that a defect has left on a server, and how far they can have spread.
 *
 * From the trigger on, the affected servers have them, until their disks are wiped. Once one of these servers
 * leads, every server may have them. They explain a finding if it concerns the same znodes or transactions,
 * and blames servers that can have had them at that time.
 *
 * The *trigger* is the event that sets a defect off, and the *symptoms* are the findings that show the defect
 * directly. For example, a trigger at 10 s leaves a hole in the log of s2, which leads from 30 s on:
 *
 *     a wrong read of a znode in the hole    before 10 s    from 10 s    from 30 s
 *     on s2                                  unexplained    explained    explained
 *     on s1                                  unexplained    unexplained  explained
 */
export class WrongData {
  readonly defect: ServerDefect;
  readonly #trigger: MetTrigger;
  readonly #data: AffectedData;
  readonly #holders: FirstHolders;
  /** From then on, any server can have the wrong data; `endOfTime` if they never spread. */
  readonly #spreadNs: number;

  constructor({ defect, trigger, symptoms }: Incident, allFindings: readonly Finding[], facts: Facts) {
    const surelyBlamed = symptoms.flatMap(({ blame }) => ("all" in blame ? blame.all : []));
    const servers = [...new Set([trigger.server, ...surelyBlamed])];
    const data = affectedData(symptoms, facts.events);

    this.defect = defect;
    this.#trigger = trigger;
    this.#data = data;
    // An observer that may learn from any follower (`relayed`) can get the wrong data at once.
    this.#holders = new FirstHolders([...servers, ...facts.relayed], trigger.timeNs, facts);
    this.#spreadNs = isLostOnQuorum(data, allFindings)
      ? trigger.timeNs
      : firstLeadNs(servers, trigger.timeNs, facts);
  }

  /** True if servers that work correctly on these data can produce the finding. */
  explains(finding: Finding): boolean {
    return this.#isAboutTheseData(finding) && this.#hasReached(finding);
  }

  /** Compares the finding's kind, time, znode and transactions with those of the wrong data. */
  #isAboutTheseData(finding: Finding): boolean {
    const { kind, path, timeNs = endOfTime } = finding;
    if (findingKinds[kind] !== "data" || timeNs < this.#trigger.timeNs) return false;
    // This case rests only on the connection's own requests and responses, so the tree has no part in it.
    if (finding.details?.["case"] === "unwatched-event") return false;
    if (this.#trigger.concerns?.(finding) === false) return false;
    // A defect that is only known to make replicas differ must not excuse a lost write.
    if (quorumLosses.has(kind) && this.defect.impact === "replicas diverge") return false;

    if (this.#data.extent === "unknown") return true;
    if (path !== undefined && !this.#data.isTouched(path)) return false;
    return !kindsWithZxidRange.has(kind) || this.#data.sharesZxids(finding);
  }

  /**
   * True if the blamed servers can have had the wrong data. A finding without a time counts as the latest.
   */
  #hasReached(finding: Finding): boolean {
    const { kind, blame, timeNs = endOfTime } = finding;
    // Without the first test, a finding without a time would match data that never spread.
    const hasSpread = this.#spreadNs !== endOfTime && timeNs >= this.#spreadNs;
    if (hasSpread) return true;
    // Wrong data explain a loss on a quorum only after they have spread.
    if (quorumLosses.has(kind)) return false;

    const isReached = (server: ServerName): boolean => this.#holders.hasWrongData(server, timeNs);
    // `all` says that each of the servers is wrong, so each needs the excuse. `oneOf` says that at least one
    // is wrong, so one server with the wrong data is enough.
    if ("all" in blame) return blame.all.every(isReached);
    return blame.oneOf.length > 0 ? blame.oneOf.some(isReached) : this.#holders.haveServed(finding);
  }
}

/** Which data are wrong. */
type AffectedData =
  /** No symptom names the transactions, so any znode and any transaction can be affected. */
  | { readonly extent: "unknown" }
  | {
      readonly extent: "zxid ranges";
      /** Whether the transactions in the ranges can have affected a znode. */
      readonly isTouched: (path: string) => boolean;
      /** Whether a finding names one of those transactions. */
      readonly sharesZxids: (finding: Finding) => boolean;
    };

function affectedData(symptoms: readonly Finding[], events: readonly Event[]): AffectedData {
  const withZxids = symptoms.filter(({ kind, zxid }) => kindsWithZxidRange.has(kind) && zxid !== undefined);
  if (withZxids.length === 0) return { extent: "unknown" };
  return {
    extent: "zxid ranges",
    isTouched: touchedZnodes(withZxids, events),
    sharesZxids: (finding) => withZxids.some((symptom) => rangesOverlap(symptom, finding)),
  };
}

/**
 * True if no quorum has one of the affected writes. A server that has lost a write can vote for a leader
 * that never had it. So such a loss can spread at once, even if that server never leads.
 */
function isLostOnQuorum(data: AffectedData, findings: readonly Finding[]): boolean {
  if (data.extent === "unknown") return false;
  return findings.some((finding) => finding.kind === "write-not-on-quorum" && data.sharesZxids(finding));
}

/** When one of the servers first leads with the wrong data, that is, before its disk is wiped. */
function firstLeadNs(servers: readonly ServerName[], triggerNs: number, facts: Facts): number {
  const times = servers.map((server) => {
    const leadsNs = facts.leadsFrom(server, triggerNs);
    return leadsNs < facts.nextWipe(server, triggerNs) ? leadsNs : endOfTime;
  });
  return Math.min(...times);
}

/** The servers that have the wrong data before these spread, and the clients that those servers answer. */
class FirstHolders {
  readonly #triggerNs: number;
  readonly #wipeNsByServer: ReadonlyMap<ServerName, number>;
  readonly #events: ListedEvents;
  /** For each client of a recipe: when a server with the wrong data first answered it. */
  readonly #misledNs: ReadonlyMap<Event["process"], number>;

  constructor(servers: readonly ServerName[], triggerNs: number, facts: Facts) {
    this.#triggerNs = triggerNs;
    this.#wipeNsByServer = new Map(servers.map((name) => [name, facts.nextWipe(name, triggerNs)]));
    this.#events = new ListedEvents(facts.events);
    const responses = facts.events.filter((event) => this.#isFromHolder(event));
    this.#misledNs = findMisled(facts.events, responses);
  }

  /** True for one of these servers, between the trigger and the next wipe of its disk. */
  hasWrongData(server: ServerName, timeNs: number): boolean {
    const wipeNs = this.#wipeNsByServer.get(server);
    if (wipeNs === undefined) return false;
    return this.#triggerNs <= timeNs && timeNs <= wipeNs;
  }

  /**
   * For a finding that names no server: true if one of its events, or a client in them, got the wrong data.
   */
  haveServed({ events, timeNs = endOfTime }: Finding): boolean {
    return events.some((index) => {
      const event = this.#events.at(index);
      const misledNs = this.#misledNs.get(event.process) ?? endOfTime;
      return this.#isFromHolder(event) || misledNs < timeNs;
    });
  }

  #isFromHolder({ type, server, time }: Event): boolean {
    if (type === "invoke" || server === undefined) return false;
    return this.hasWrongData(server, time);
  }
}

/**
 * The operations of a recipe, such as holding a lock, name a session but no server. So their process counts
 * as misled from the first of the `suspectResponses` that this session got.
 */
function findMisled(
  events: readonly Event[],
  suspectResponses: readonly Event[],
): ReadonlyMap<Event["process"], number> {
  const responsesBySession = groupBy(suspectResponses, ({ session }) => session);
  const misled = new Map<Event["process"], number>();
  for (const { process, type, session, server } of events) {
    const isRecipeOperation = type === "ok" && server === undefined;
    if (!isRecipeOperation || session === undefined || misled.has(process)) continue;
    const firstResponse = responsesBySession.get(session)?.[0];
    if (firstResponse !== undefined) misled.set(process, firstResponse.time);
  }
  return misled;
}

function rangesOverlap(one: Finding, other: Finding): boolean {
  if (one.zxid === undefined || other.zxid === undefined) return false;
  return one.zxid <= (other.lastZxid ?? other.zxid) && other.zxid <= (one.lastZxid ?? one.zxid);
}

/** One `WrongData` for each trigger and defect whose symptoms show wrong data. */
export function findDamage(
  sightings: readonly Sighting[],
  allFindings: readonly Finding[],
  facts: Facts,
): readonly WrongData[] {
  const harmful = sightings.filter(({ symptom }) => findingKinds[symptom.kind] === "data");
  const damage: WrongData[] = [];
  for (const [trigger, ofTrigger] of groupBy(harmful, (sighting) => sighting.trigger)) {
    // Without a trigger, there is no server and no time from which to follow the data.
    if (trigger === undefined) continue;
    for (const [defect, ofDefect] of groupBy(ofTrigger, (sighting) => sighting.defect)) {
      const symptoms = ofDefect.map(({ symptom }) => symptom);
      damage.push(new WrongData({ defect, trigger, symptoms }, allFindings, facts));
    }
  }
  return damage;
}
