import * as fc from "fast-check";
import {
  type Verdict,
  checkElection,
  checkZookeeper,
  readEvents,
  historyInMemory,
  loadEvidenceChecker,
} from "../../../../checkers/index.ts";
import {
  type TcpPacket,
  historyOf,
  packetOf,
  packetsOf,
  pcapOf,
} from "../../../../clusters/capture/testing/index.ts";
import { type Event, InputError, Random, fieldsOf } from "../../../../model/index.ts";
import { logsForFile, partialEvidence } from "../partial-evidence.ts";

const checkCapture = await loadEvidenceChecker(["requests"]);

/** Those of the recorded captures. */
const elections = [
  { election: "/kafka/controller", guards: ["/kafka/controller_epoch"] },
  ...["/py/lock", "/lock", "/leader"].map((election) => ({ election })),
];

function verdictsOn(events: readonly Event[], logs?: string): readonly Verdict[] {
  const given = logs === undefined ? undefined : logsForFile([logs], events);
  const steps = readEvents(events);
  return [
    ...checkCapture(partialEvidence(historyInMemory(events, steps), { hasOneClock: true }, {}, given))
      .verdicts,
    ...elections.flatMap((each) => checkElection(steps, { ...each, clockErrorMs: 0 })),
  ];
}

/** The violations in a partial history, as sentences. */
export function violationsIn(events: readonly Event[], logs?: string): readonly string[] {
  return sentences(verdictsOn(events, logs));
}

const sentences = (verdicts: readonly Verdict[]): readonly string[] =>
  verdicts.filter(({ verdict }) => verdict === "violated").map(({ name, detail }) => `${name}: ${detail}`);

function assertNoViolation(evaluate: () => readonly string[]): void {
  try {
    const found = evaluate();
    if (found.length > 0) throw new Error(found.join("\n"));
  } catch (error) {
    // So little may be left that there is nothing to check.
    if (!(
      error instanceof InputError && /no ZooKeeper server answers|none of the history's/.test(error.message)
    ))
      throw error;
  }
}

/** The ends that have accepted a connection. */
export function serversIn(packets: readonly TcpPacket[]): readonly string[] {
  return [
    ...new Set(
      packets
        .filter(({ segment }) => segment.isSyn && segment.acknowledged !== undefined)
        .map(({ segment }) => segment.from),
    ),
  ];
}

/**
 * Throws unless every view of a healthy ensemble is free of violations: a span of time, some servers, some
 * clients, lost packets.
 */
export async function assertViewsHold(capture: Buffer, logs: string, numRuns: number): Promise<void> {
  const packets = packetsOf(capture);
  const servers = serversIn(packets);
  const place = fc.noBias(fc.nat(packets.length));
  const views = fc.record({
    span: fc.option(fc.tuple(place, place), { freq: 3 }),
    server: fc.option(fc.constantFrom(...servers), { freq: 2 }),
    clients: fc.constantFrom(1, 0.5),
    lost: fc.constantFrom(0, 0.01, 0.05),
    snapBytes: fc.constantFrom(undefined, undefined, undefined, 200),
    seed: fc.nat(),
    hasLogs: fc.boolean(),
  });
  await fc.assert(
    fc.property(views, ({ span, server, clients, lost, snapBytes, seed, hasLogs }) => {
      const random = new Random(seed);
      const chosen = new Map<string, boolean>();
      const kept = packets
        .slice(...(span?.toSorted((a, b) => a - b) ?? []))
        .filter(({ segment: { from, to } }) => {
          const client = servers.includes(from) ? to : from;
          if (!chosen.has(client)) chosen.set(client, random.chance(clients));
          return (
            chosen.get(client) === true &&
            (server === null || [from, to].includes(server)) &&
            !random.chance(lost)
          );
        });
      assertNoViolation(() =>
        violationsIn(historyOf(pcapOf(kept, snapBytes)).events, hasLogs ? logs : undefined),
      );
    }),
    { numRuns, endOnFailure: true },
  );
}

/** What the full replay finds in a healthy and complete history, if it begins at each of so many points. */
export function falseAlarmsFromMidLife(events: readonly Event[], points: number): readonly string[] {
  return Array.from({ length: points }, (_, i) => Math.floor((i * events.length) / points)).flatMap(
    (from) => {
      // The requests in flight belong to it, because it claims to have all writes.
      const last = new Map(events.slice(0, from).map((event) => [event.process, event]));
      const later = [
        ...[...last.values()].filter(({ type }) => type === "invoke").sort((a, b) => a.index - b.index),
        ...events.slice(from),
      ];
      return sentences(checkZookeeper(later.map((event, index) => ({ ...event, index })))).map(
        (each) => `from ${from}: ${each}`,
      );
    },
  );
}

/** Throws if random damage to a capture with checksums causes a crash or a violation. */
export async function assertDamageIsHarmless(capture: Buffer, numRuns: number): Promise<void> {
  const packets = packetsOf(capture).map(({ segment, timeUs }) => packetOf(segment, timeUs));
  const damages = fc.record({
    from: fc.nat(packets.length - 1),
    kind: fc.constantFrom("flip", "zero", "cut", "drop"),
    at: fc.nat(),
    length: fc.integer({ min: 1, max: 200 }),
  });
  await fc.assert(
    fc.property(fc.noBias(damages), ({ from, kind, at, length }) => {
      let bytes = pcapOf(packets.slice(from, from + 80));
      const place = at % bytes.length;
      if (kind === "flip") bytes[place]! ^= length;
      else if (kind === "zero") bytes.fill(0, place, Math.min(bytes.length, place + length));
      else
        bytes = Buffer.concat([
          bytes.subarray(0, place),
          bytes.subarray(kind === "cut" ? bytes.length : place + length),
        ]);
      assertNoViolation(() => violationsIn(historyOf(bytes).events));
    }),
    { numRuns, endOnFailure: true },
  );
}

export type PlantedFault = "stale read" | "lost write" | "missed event";

/** Each way to plant one such fault in a history so that the history shows it. */
function plantings(
  events: readonly Event[],
  fault: PlantedFault,
  hasLogs: boolean,
): readonly (() => readonly Event[])[] {
  if (fault === "missed event")
    return events.flatMap(({ process, session, server, f, zxid = 0, value }, at) => {
      const next =
        process === "watches"
          ? events.find(
              (each, i) =>
                i > at &&
                each.session === session &&
                each.server === server &&
                (each.process === "sessions" || (each.type === "ok" && each.f !== "addAuth")),
            )
          : undefined;
      // The server deletes some znodes by itself. Then the event may be all that a history has of that
      // change.
      const isShown = (): boolean =>
        hasLogs ||
        f !== "NodeDeleted" ||
        events.some(
          (each, i) =>
            i !== at &&
            (each.zxid ?? 0) >= zxid &&
            JSON.stringify(each.value).includes(JSON.stringify(fieldsOf(value)["path"])),
        );
      return next?.type === "ok" && !["setWatches", "closeSession"].includes(next.f) && isShown()
        ? [() => events.toSpliced(at, 1).map((event, index) => ({ ...event, index }))]
        : [];
    });
  const shown = events.filter(
    ({ type, f, value }) =>
      type === "ok" &&
      ["getData", "setData", "create"].includes(f) &&
      "stat" in fieldsOf(value) &&
      !String(fieldsOf(value)["path"]).startsWith("/zookeeper"),
  );
  const statOf = ({ value }: Event): { readonly czxid?: number; readonly mzxid?: number } =>
    fieldsOf(fieldsOf(value)["stat"]);
  const showing = (old: Event, chosen: (event: Event) => boolean) => (): readonly Event[] =>
    events.map((event) => {
      const { data = null, stat = null } = fieldsOf(old.value);
      return event.f === "getData" && event.type === "ok" && chosen(event)
        ? { ...event, value: { ...fieldsOf(event.value), data, stat } }
        : event;
    });
  return shown.flatMap((event) => {
    const { czxid, mzxid = 0 } = statOf(event);
    const isSame = (other: Event): boolean =>
      fieldsOf(other.value)["path"] === fieldsOf(event.value)["path"] && statOf(other).czxid === czxid;
    const old = shown.findLast((other) => isSame(other) && statOf(other).mzxid! < mzxid);
    const showsIt = (other: Event): boolean =>
      other !== event && isSame(other) && statOf(other).mzxid === mzxid;
    // Some other response must prove that the newer version existed.
    if (
      old === undefined ||
      !shown.some((other) => showsIt(other) && (fault === "stale read" || other.f === "getData"))
    )
      return [];
    if (fault === "stale read")
      return event.f === "getData" ? [showing(old, (other) => other === event)] : [];
    return event.f === "setData" ? [showing(old, showsIt)] : [];
  });
}

/**
 * How many of at most `count` planted faults are found. Without logs, an unseen transaction may have set an
 * ACL that hides an event. So there a missed event also counts if it is reported as undecided.
 */
export function foundOf(
  events: readonly Event[],
  fault: PlantedFault,
  count: number,
  logs?: string,
): { readonly found: number; readonly planted: number } {
  const all = plantings(events, fault, logs !== undefined);
  const tried = all.filter((_, at) => at % Math.ceil(all.length / count) === 0);
  const missedBefore = countMissedEvents(verdictsOn(events, logs));
  const showsFault = (verdicts: readonly Verdict[]): boolean =>
    sentences(verdicts).length > 0 ||
    (fault === "missed event" && logs === undefined && countMissedEvents(verdicts) > missedBefore);
  return {
    found: tried.filter((plant) => showsFault(verdictsOn(plant(), logs))).length,
    planted: tried.length,
  };
}

function countMissedEvents(verdicts: readonly Verdict[]): number {
  const all = verdicts.flatMap(({ findings = [] }) => findings);
  return all.filter(({ kind }) => kind === "missed-watch-event").length;
}
