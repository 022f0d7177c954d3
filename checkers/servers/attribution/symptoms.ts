import {
  type DefectMechanism,
  type ServerDefect,
  type TriggerKind,
  hasDefect,
  likeliestFirst,
  serverDefects,
  triggerKinds,
} from "../../../model/defects/index.ts";
import { type Finding, blamedServers } from "../../../model/findings/index.ts";
import { includesChange } from "../../../model/index.ts";
import type { Facts } from "./facts.ts";
import { stallKinds } from "./stalls.ts";
import { type MetTrigger, isWithin } from "./triggers.ts";

/*
 * A symptom alone proves little, because an unknown defect could cause the same one. So the suspects are
 * narrowed in three steps:
 *
 *     findSuspects    the finding is one of the defect's symptoms
 *     findTriggered   and the run has met the trigger before it
 *     findSightings   and the release has the defect, and no other suspect has a more specific trigger
 */

/** A defect, with one way in which it can cause a symptom. */
interface SuspectedDefect {
  readonly defect: ServerDefect;
  readonly mechanism: DefectMechanism;
}

export interface Sighting extends SuspectedDefect {
  readonly symptom: Finding;
  /** Undefined if the finding is its own trigger, and no other symptom follows from that. */
  readonly trigger: MetTrigger | undefined;
}

const suspectsByKind = Map.groupBy(
  likeliestFirst(serverDefects).flatMap((defect) =>
    (defect.mechanisms ?? []).flatMap((mechanism) =>
      mechanism.symptoms.map((kind) => ({ kind, defect, mechanism })),
    ),
  ),
  ({ kind }) => kind,
);

function findSuspects({ kind }: Finding): readonly SuspectedDefect[] {
  return suspectsByKind.get(kind) ?? [];
}

/** The suspects whose trigger came before the finding on its server, in any release. */
export function findTriggered(
  symptom: Finding,
  triggers: readonly MetTrigger[],
  facts: Facts,
): readonly Sighting[] {
  return findSuspects(symptom).flatMap(({ defect, mechanism }): Sighting[] => {
    const met = triggers.filter(
      (trigger) => trigger.kind === mechanism.trigger && followsTrigger(symptom, trigger, facts),
    );
    // Some findings identify their defect alone. Its mechanism then names the finding's kind as its trigger.
    const isOwnTrigger = met.length === 0 && mechanism.trigger === symptom.kind;
    if (isOwnTrigger) return [{ defect, mechanism, symptom, trigger: undefined }];
    return met.map((trigger) => ({ defect, mechanism, symptom, trigger }));
  });
}

/** Like `findTriggered`, for the defects of the server's release. Only the most specific trigger counts. */
export function findSightings(
  symptom: Finding,
  triggers: readonly MetTrigger[],
  facts: Facts,
): readonly Sighting[] {
  const possible = findTriggered(symptom, triggers, facts).filter((sighting) => fitsRelease(sighting, facts));
  const best = Math.min(...possible.map(rank));
  // The defects that the user declares as fixed are removed only after the ranking. If such a fix does not
  // work, the finding then stays unexplained, and is not blamed on a defect with a less specific trigger.
  return possible.filter((sighting) => rank(sighting) === best && !facts.fixed.includes(sighting.defect.id));
}

/** True if the server may have run a release in which the mechanism is not fixed. */
function fitsRelease({ defect, mechanism, trigger, symptom }: Sighting, facts: Facts): boolean {
  const releases =
    trigger === undefined ? facts.releases([]) : facts.releasesFrom(trigger.server, trigger.timeNs);
  const { fixedIn = defect.fixedIn } = mechanism;
  if (releases.length > 0)
    return releases.some((release) => hasDefect(release, defect) && !includesChange(release, fixedIn));

  // The release is unknown, so it may have the fix, and the finding may be a new bug. We blame the defect
  // only if no release has a fix, or if the finding is its own trigger and so shows that the faulty code ran.
  const isUnfixed = fixedIn.length === 0;
  return isUnfixed || mechanism.trigger === symptom.kind;
}

/**
 * Lower is more specific, by the order of `triggerKinds`. A trigger that is itself a finding is not in that
 * list, so it gets -1 and comes first.
 */
function rank({ mechanism }: Sighting): number {
  return (triggerKinds as readonly (TriggerKind | undefined)[]).indexOf(mechanism.trigger);
}

/** After these, the server itself has the transactions on its disk, and others go without them. */
const harmsOthers: ReadonlySet<TriggerKind> = new Set(["vote-without-logged", "leads-after-diff"]);

/** After these, only the leader has the transactions that the trigger names, so any server can lack them. */
const harmsQuorum: ReadonlySet<TriggerKind> = new Set([
  "counted-ack-truncated",
  "commit-truncated",
  "open-proposals-truncated",
]);

/** True if the trigger can have caused the finding, by its time, session, zxids and server. */
function followsTrigger(finding: Finding, trigger: MetTrigger, facts: Facts): boolean {
  // A finding on a disk has no time. It counts as later than every trigger.
  const { timeNs = Infinity } = finding;
  const isInTime = trigger.timeNs <= timeNs && timeNs <= (trigger.untilNs ?? Infinity);
  const fitsSession = trigger.session === undefined || trigger.session === finding.session;
  if (!isInTime || !fitsSession || !isWithin(finding, trigger.zxids)) return false;

  // Any server can be harmed, so only the zxids link the finding to the trigger. Both must have them.
  if (harmsQuorum.has(trigger.kind)) return finding.zxid !== undefined && trigger.zxids !== undefined;
  if (trigger.concerns?.(finding) === false) return false;
  // The history does not say which server has reported an expiry. The session is the link.
  if (trigger.kind === "newer-session-refused") return true;
  // An outage blames no server. `concerns` has made the link.
  if (stallKinds.has(trigger.kind)) return true;
  return trigger.kind === "sequence-overflow" || canHarmBlamedServers(trigger, finding, facts);
}

/** True if the damage can have spread from the trigger's server to those that the finding blames. */
function canHarmBlamedServers(trigger: MetTrigger, finding: Finding, facts: Facts): boolean {
  const { blame, witnesses = [] } = finding;
  const { kind, server } = trigger;
  // The server's acknowledgements counted for a quorum, although nothing reached its disk.
  const isLogDeleted = kind === "open-log-deleted" || kind === "new-log-deleted";
  if (isLogDeleted && finding.kind === "write-not-on-quorum") return blamedServers(blame).includes(server);
  if (harmsOthers.has(kind) && witnesses.includes(server)) return true;

  const harmedServer = trigger.learner ?? server;
  if (!blamedServers(blame).includes(harmedServer)) return false;
  const isOneServerWrong = "oneOf" in blame || blame.all.length === 1;
  if (isOneServerWrong) return true;
  // Several servers are wrong. Only a leader passes its data on, so the server must have led after the
  // trigger, and before its disk was wiped.
  return facts.leadsFrom(server, trigger.timeNs) < facts.nextWipe(server, trigger.timeNs);
}
