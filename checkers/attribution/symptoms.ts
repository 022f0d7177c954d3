import {
  type DefectMechanism,
  type ServerDefect,
  type TriggerKind,
  hasDefect,
  likeliestFirst,
  serverDefects,
  triggerKinds,
} from "../../model/defects/index.ts";
import { type Finding, blamedServers } from "../../model/findings/index.ts";
import { includesChange } from "../../model/index.ts";
import { groupBy } from "../group-by.ts";
import type { Facts } from "./facts.ts";
import { type MetTrigger, isWithin } from "./triggers.ts";

/** A defect, with one way in which it can cause a symptom. */
interface Suspect {
  readonly defect: ServerDefect;
  readonly mechanism: DefectMechanism;
}

/** A finding that is a defect's own symptom, and follows its trigger. */
export interface Sighting extends Suspect {
  readonly symptom: Finding;
  /** Undefined if the finding is its own trigger, and no other symptom follows from that. */
  readonly trigger: MetTrigger | undefined;
}

const suspectsByKind = groupBy(
  likeliestFirst(serverDefects).flatMap((defect) =>
    (defect.mechanisms ?? []).flatMap((mechanism) =>
      mechanism.symptoms.map((kind) => ({ kind, defect, mechanism })),
    ),
  ),
  ({ kind }) => kind,
);

/** The defects that have this finding among their symptoms, in any release. */
export function findSuspects({ kind }: Finding): readonly Suspect[] {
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
    const isOwnTrigger = met.length === 0 && mechanism.trigger === symptom.kind;
    if (isOwnTrigger) return [{ defect, mechanism, symptom, trigger: undefined }];
    return met.map((trigger) => ({ defect, mechanism, symptom, trigger }));
  });
}

/**
 * Like `findTriggered`, for the defects of the server's release. Only the most specific trigger counts.
 */
export function findSightings(
  symptom: Finding,
  triggers: readonly MetTrigger[],
  facts: Facts,
): readonly Sighting[] {
  const possible = findTriggered(symptom, triggers, facts).filter(({ defect, mechanism, trigger }) => {
    const releases = facts.releases(trigger === undefined ? [] : [trigger.server]);
    const { fixedIn = defect.fixedIn } = mechanism;
    if (releases.length > 0)
      return releases.some((release) => hasDefect(release, defect) && !includesChange(release, fixedIn));
    // Without a release, a fixed defect must show its faulty code at work.
    return fixedIn.length === 0 || mechanism.trigger === symptom.kind;
  });
  const best = Math.min(...possible.map(rank));
  // A fix that does not work must not pass as a defect with a less specific trigger.
  return possible.filter((sighting) => rank(sighting) === best && !facts.fixed.includes(sighting.defect.id));
}

/**
 * Lower is more specific, by the order of `triggerKinds`. A trigger that is itself a finding is not in that
 * list, so it gets -1 and comes first.
 */
function rank({ mechanism }: Sighting): number {
  return (triggerKinds as readonly TriggerKind[]).indexOf(mechanism.trigger);
}

/** After these, the server itself has the transactions on its disk, and others go without them. */
const harmsOthers: ReadonlySet<TriggerKind> = new Set([
  "vote-without-logged",
  "leads-after-diff",
  "expiry-in-start",
]);

/** After these, only the leader has the transactions that the trigger names, so any server can lack them. */
const harmsQuorum: ReadonlySet<TriggerKind> = new Set([
  "counted-ack-truncated",
  "commit-truncated",
  "open-proposals-truncated",
]);

/** True if the trigger can have caused the finding, by its time, session, zxids and server. */
function followsTrigger(finding: Finding, trigger: MetTrigger, facts: Facts): boolean {
  const { blame, witnesses = [], timeNs = Infinity } = finding;
  const { kind, server, learner = server, untilNs = Infinity, session = finding.session } = trigger;
  if (timeNs < trigger.timeNs || timeNs > untilNs) return false;
  if (session !== finding.session || !isWithin(finding, trigger.zxids)) return false;
  if (harmsQuorum.has(kind)) return finding.zxid !== undefined && trigger.zxids !== undefined;
  if (trigger.concerns?.(finding) === false) return false;
  // The server's acknowledgements counted for a quorum, although nothing reached its disk.
  if (kind === "open-log-deleted" && finding.kind === "write-not-on-quorum")
    return blamedServers(blame).includes(server);
  if (harmsOthers.has(kind) && witnesses.includes(server)) return true;
  if (!blamedServers(blame).includes(learner)) return false;
  if ("oneOf" in blame || blame.all.length === 1) return true;
  // Several servers are wrong, and only a leader makes the others equal to itself.
  return facts.leadsFrom(server, trigger.timeNs) < facts.nextWipe(server, trigger.timeNs);
}
