import { type Event, type Finding, type FindingKind, parentPath, sequenceNumber } from "../../model/index.ts";
import {
  clientSessionDraft,
  clientsOfSessions,
  isWaiting,
  programProcess,
} from "../../model/recipes/index.ts";
import { buildFrames } from "./frames.ts";
import { invocationsOf, pathOf, pauseNs } from "./requests.ts";
import { ElectionScene } from "./scene.ts";
import { narrationOf, type WinnerRole } from "./sentences.ts";
import type { Storyboard } from "./storyboard.ts";

/*
 * The history of an election has thousands of events, but only a few explain why two clients were both
 * leader. This file selects those events. frames.ts turns them into a storyboard: the frames and arrows that
 * also show the counterexample of a model.
 *
 * The events that the finding names are the anchors. For the client of each anchor, the storyboard begins
 * where that client last joined. For example: c1 creates n-1 and leads, c2 creates n-2, c3 creates n-3, c2
 * leaves, c3 receives NodeDeleted and leads, too. The omitted events still update the znodes in each frame.
 *
 * A *scene* tracks the znodes and clients while events are played on it. An event is *narrated* if
 * sentences.ts has words for it.
 */

/** The kinds of findings whose `path` is the znode of the election. */
const kindsWithPath: readonly FindingKind[] = ["two-holders", "unaware-holder", "unguarded-write"];
const otherKinds: readonly FindingKind[] = [
  "no-progress",
  "unexpected-exit",
  "herd",
  "repeated-token",
  "falling-token",
  "guard-goes-back",
  "overlapping-writers",
];

/**
 * With more clients than this, a client outside the finding appears only where it removes a relevant znode.
 */
const lanesMax = 3;

/** True if `electionStoryboard` can explain such a finding, in the history of an election or a lock. */
export function isAboutElection({ kind, severity, events }: Finding): boolean {
  return severity === "violation" && events.length > 0 && [...kindsWithPath, ...otherKinds].includes(kind);
}

/**
 * The few events of an election or a lock (model/recipes/claims.ts) that lead to a finding, as the steps of a
 * counterexample. It begins where the clients in the finding joined.
 */
export function electionStoryboard(recordedEvents: readonly Event[], finding: Finding): Storyboard {
  const history = withoutTakeovers(withNamedSessions(recordedEvents, finding));
  const events = inCausalOrder(withinElection(history, finding));
  const role = events.some(({ f }) => f.startsWith("acquire")) ? "holding" : "leading";
  // The selection looks at a scene that was played to the end. The frames replay a fresh one step by step.
  const finalScene = new ElectionScene(history);
  for (const event of events) finalScene.applyEvent(event);

  const namedEvents = events.filter(({ index }) => finding.events.includes(index));
  const anchors =
    finding.kind === "no-progress" ? [...namedEvents, ...blockingCreation(finalScene)] : namedEvents;
  const narrated = events.filter(
    (event) => finalScene.clientOf(event) !== undefined && narrationOf(event, role) !== undefined,
  );
  const relevantEvents = selectRelevantEvents(narrated, anchors, finalScene);
  const chosenEvents = withoutRepeats(relevantEvents, finalScene, role);

  const marked = namedEvents.flatMap((event) => finalScene.clientOf(event) ?? []);
  // The znodes that are left explain who waits for whom.
  const essential = [
    ...anchors,
    ...[...finalScene.znodes.values()].flatMap(({ creation }) => creation ?? []),
  ];
  return { ...buildFrames(events, chosenEvents, essential, new ElectionScene(history), role), marked };
}

/**
 * In captured traffic, the finding may name a session that belongs to no client of the election. This makes
 * up a client for that session, so that the session gets a lane.
 */
function withNamedSessions(events: readonly Event[], { session }: Finding): readonly Event[] {
  const clients = clientsOfSessions(events);
  if (session === undefined || clients.has(session)) return events;
  const taken = new Set(clients.values());
  let client = 0;
  while (taken.has(programProcess(client))) client++;
  // The made-up event comes before all others. Its index -1 cannot be one that the finding names.
  return [{ ...clientSessionDraft(client, "session", session), index: -1, time: 0 }, ...events];
}

/**
 * The harness ends a session by connecting with it and closing it. These events carry the client's session,
 * so they would look like the client's own. They are left out.
 */
function withoutTakeovers(events: readonly Event[]): readonly Event[] {
  const ended = new Set<unknown>();
  return events.filter(({ f, value, session }) => {
    if (f === "session-ended") ended.add(value);
    return !ended.has(session) || !["connect", "closeSession", "disconnect"].includes(f);
  });
}

/**
 * The events up to the finding, without requests about other znodes, and without requests that only ensure
 * that a parent exists.
 */
function withinElection(
  history: readonly Event[],
  { kind, path: root, events: named }: Finding,
): readonly Event[] {
  // A finding also names the event that ended a claim. The violation is complete before that.
  const lastEvent = history.findLast(
    ({ index, f }) => named.includes(index) && f !== "believes-no-more" && f !== "killed",
  );
  const events = history.filter(({ index }) => index <= (lastEvent?.index ?? Infinity));
  const parents = ancestorsOfCreated(events);
  const isRootKnown = root !== undefined && kindsWithPath.includes(kind);
  return events.filter((event) => {
    const path = pathOf(event);
    // Invocations stay, so that each remaining reply still finds its request.
    if (named.includes(event.index) || event.type === "invoke") return true;
    if (path === undefined) return event.f !== "ping";
    const ensuresParent = parents.has(path) && (event.f === "create" || event.f === "exists");
    if (ensuresParent && event.type !== "info") return false;
    return !isRootKnown || path === root || parentPath(path) === root;
  });
}

/** The root, and all ancestors of the znodes that these events try to create. */
function ancestorsOfCreated(events: readonly Event[]): ReadonlySet<string> {
  const ancestors = new Set(["/"]);
  for (const event of events.filter(({ f }) => f === "create"))
    for (let path = parentPath(pathOf(event) ?? "/"); !ancestors.has(path); path = parentPath(path))
      ancestors.add(path);
  return ancestors;
}

/**
 * Another client may get NodeDeleted before the deleting client gets its reply, which would show the effect
 * before its cause. So that reply moves up to the place of its request, unless it was delayed by `pauseNs`.
 */
function inCausalOrder(events: readonly Event[]): readonly Event[] {
  const invocations = invocationsOf(events);
  const sortKey = (event: Event): number => {
    const request = invocations.get(event) ?? event;
    const removes = event.f === "delete" || event.f === "closeSession";
    return removes && event.time - request.time < pauseNs ? request.index : event.index;
  };
  return events.toSorted((a, b) => sortKey(a) - sortKey(b));
}

/**
 * When all clients wait, the znode at the head of the queue blocks them. Returns the event that created that
 * znode, or no event if the history does not show one.
 */
function blockingCreation({ znodes }: ElectionScene): readonly Event[] {
  const [head] = [...znodes]
    .sort(([a], [b]) => (sequenceNumber(a) ?? 0) - (sequenceNumber(b) ?? 0))
    .map(([, znode]) => znode);
  return head?.creation === undefined ? [] : [head.creation];
}

/** For the client of each anchor, the index of the event with which it last joined before that anchor. */
function joinIndexes(
  narrated: readonly Event[],
  anchors: readonly Event[],
  scene: ElectionScene,
): ReadonlyMap<string | undefined, number> {
  const joinedAt = new Map<string | undefined, number>();
  // A client may have several anchors. Its earliest is handled last, and so overwrites the others.
  for (const anchor of anchors.toSorted((a, b) => b.index - a.index)) {
    const client = scene.clientOf(anchor);
    const ofClient = narrated.filter(
      (event) => event.index <= anchor.index && scene.clientOf(event) === client,
    );
    // A client joins when it is asked to lead or to lock. If that was not recorded, its create stands in.
    const createdEvent = ofClient.findLast(({ f }) => f === "create") ?? anchor;
    const asked = ofClient.findLast(
      ({ f, type, index }) => type === "invoke" && isWaiting(f) && index <= createdEvent.index,
    );
    joinedAt.set(client, (asked ?? createdEvent).index);
  }
  return joinedAt;
}

/**
 * All events since the first of the anchors' clients joined. If that needs too many lanes, other clients
 * appear only where they delete a znode that those clients used, or end a session that created or deleted
 * one.
 */
function selectRelevantEvents(
  narrated: readonly Event[],
  anchors: readonly Event[],
  scene: ElectionScene,
): readonly Event[] {
  const joinedAt = joinIndexes(narrated, anchors, scene);
  const begin = Math.min(...joinedAt.values());
  const recentEvents = narrated.filter(({ index }) => index >= begin);
  if (new Set(recentEvents.map((event) => scene.clientOf(event))).size <= lanesMax) return recentEvents;

  const isOfAnchorClient = (event: Event): boolean => {
    const joinIndex = joinedAt.get(scene.clientOf(event));
    return joinIndex !== undefined && event.index >= joinIndex;
  };
  const usedPaths = new Set(recentEvents.filter(isOfAnchorClient).flatMap((event) => pathOf(event) ?? []));
  const changesUsedZnode = (event: Event): boolean =>
    event.type !== "fail" &&
    (event.f === "create" || event.f === "delete") &&
    usedPaths.has(pathOf(event) ?? "");
  const owners = new Set(narrated.filter(changesUsedZnode).map(({ session }) => session));
  // The event "session-ended" has its session in `value`; the other two have it in `session`.
  const endsOwner = ({ f, session, value }: Event): boolean =>
    ["closeSession", "session-expired", "session-ended"].includes(f) && owners.has(session ?? String(value));
  return recentEvents.filter(
    (event) =>
      isOfAnchorClient(event) || (changesUsedZnode(event) && event.f === "delete") || endsOwner(event),
  );
}

/** A client that polls is shown with its first two equal responses. */
function withoutRepeats(events: readonly Event[], scene: ElectionScene, role: WinnerRole): readonly Event[] {
  const lastTwoTexts = new Map<string | undefined, readonly string[]>();
  return events.filter((event, index) => {
    const client = scene.clientOf(event);
    const { text } = narrationOf(event, role)!;
    const [last = "", before = ""] = lastTwoTexts.get(client) ?? [];
    lastTwoTexts.set(client, [text, last]);
    const isThirdInRow = text === last && text === before;
    return !isThirdInRow || index === events.length - 1;
  });
}
