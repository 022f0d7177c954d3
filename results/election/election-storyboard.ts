import type { MessageArrow } from "../../checkers/exploration/index.ts";
import {
  type Event,
  fieldsOf,
  type Finding,
  type FindingKind,
  parentPath,
  sequenceNumber,
  watchesProcess,
} from "../../model/index.ts";
import {
  clientSessionDraft,
  clientsOfSessions,
  isWaiting,
  programProcess,
} from "../../model/recipes/index.ts";
import { ElectionScene, service } from "./scene.ts";
import { narrationOf, type WinnerRole } from "./sentences.ts";
import type { Storyboard, StoryboardFrame } from "./storyboard.ts";

/*
 * The history of an election has thousands of events, but only a few explain why two clients were both
 * leader. This file selects those events, and turns them into a storyboard: the frames and arrows that also
 * show the counterexample of a model.
 *
 * The events that the finding names are the anchors. For the client of each anchor, the storyboard begins
 * where that client last joined. For example: c1 creates n-1 and leads, c2 creates n-2, c3 creates n-3, c2
 * leaves, c3 receives NodeDeleted and leads, too. The omitted events still update the znodes in each frame.
 *
 * A *scene* tracks the znodes and clients while events are played on it. An event is *narrated* if
 * sentences.ts has words for it. A *lane* is the column of one client, or of the service.
 */

/** The kinds of findings whose `path` is the znode of the election. */
const kindsWithPath: readonly FindingKind[] = ["two-holders", "unaware-holder", "unguarded-write"];
const otherKinds: readonly FindingKind[] = [
  "no-progress",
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
/** A long storyboard keeps this many events at its start (the cause) and at its end (the symptom). */
const keptAtEachEnd = 24;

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
  // This scene is played to the end, to select the events. The frames replay a fresh one step by step.
  const scene = new ElectionScene(history);
  for (const event of events) scene.applyEvent(event);

  const namedEvents = events.filter(({ index }) => finding.events.includes(index));
  const anchors = finding.kind === "no-progress" ? [...namedEvents, ...blockingCreation(scene)] : namedEvents;
  const narrated = events.filter(
    (event) => scene.clientOf(event) !== undefined && narrationOf(event, role) !== undefined,
  );
  const shownEvents = withoutRepeats(selectRelevantEvents(narrated, anchors, scene), scene, role);
  const marked = namedEvents.flatMap((event) => scene.clientOf(event) ?? []);
  return { ...buildFrames(events, shownEvents, new ElectionScene(history), role), marked };
}

/** In a capture, a session that is no candidate may be the culprit. It becomes a client, too. */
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
  const proof = history.findLast(
    ({ index, f }) => named.includes(index) && f !== "believes-no-more" && f !== "killed",
  );
  const events = history.filter(({ index }) => index <= (proof?.index ?? Infinity));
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

/** A pause of this length is worth a remark: it points to a timeout or to a delay. */
const pauseNs = 5e8;

/**
 * Another client may get NodeDeleted before the deleting client gets its reply, which would show the effect
 * before its cause. So that reply moves up to the place of its request, unless it was delayed by `pauseNs`.
 */
function inCausalOrder(events: readonly Event[]): readonly Event[] {
  const invocations = invocationsOf(events);
  const sortKey = (event: Event): number => {
    const { index, time } = invocations.get(event) ?? event;
    const removes = event.f === "delete" || event.f === "closeSession";
    return removes && event.time - time < pauseNs ? index : event.index;
  };
  return events.toSorted((a, b) => sortKey(a) - sortKey(b));
}

/** The request of each reply. */
function invocationsOf(events: readonly Event[]): ReadonlyMap<Event, Event | undefined> {
  const open = new Map<Event["process"], Event>();
  const invocations = new Map<Event, Event | undefined>();
  for (const event of events.filter(({ process }) => typeof process === "number")) {
    if (event.type === "invoke") open.set(event.process, event);
    else invocations.set(event, open.get(event.process));
  }
  return invocations;
}

function pathOf({ value }: Event): string | undefined {
  const { path } = fieldsOf(value);
  return typeof path === "string" && path.startsWith("/") ? path : undefined;
}

/** When everybody waits, the cause is with the znode at the head of the queue. */
function blockingCreation({ znodes }: ElectionScene): readonly Event[] {
  const [head] = [...znodes].sort(([a], [b]) => (sequenceNumber(a) ?? 0) - (sequenceNumber(b) ?? 0));
  return head?.[1].creation === undefined ? [] : [head[1].creation];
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

  // A client without an anchor has no entry, and no event's index reaches Infinity.
  const isOfAnchorClient = (event: Event): boolean =>
    event.index >= (joinedAt.get(scene.clientOf(event)) ?? Infinity);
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

/**
 * Plays all `events` on the scene, and makes a frame for each of the `chosenEvents`. These must be among the
 * `events`, in the same order.
 */
function buildFrames(
  events: readonly Event[],
  chosenEvents: readonly Event[],
  scene: ElectionScene,
  role: WinnerRole,
): Omit<Storyboard, "marked"> {
  const leftOut = Math.max(0, chosenEvents.length - 2 * keptAtEachEnd);
  const shownEvents = chosenEvents.toSpliced(keptAtEachEnd, leftOut);
  const clients = [...new Set(shownEvents.map((event) => scene.clientOf(event)!))].sort();
  const recorder = new FrameRecorder(scene, clients, role, invocationsOf(events));

  let shownCount = 0;
  for (const event of events) {
    if (event !== shownEvents[shownCount]) {
      recorder.play(event);
      continue;
    }
    if (shownCount === 0) recorder.addCaption(`The state at ${secondsOf(event)}`);
    if (leftOut > 0 && shownCount === keptAtEachEnd) recorder.addCaption(`${leftOut} events are left out.`);
    const previous = shownEvents[shownCount - 1] ?? event;
    recorder.playAndShow(event, event.time - previous.time);
    shownCount++;
  }
  if (shownCount === 0) recorder.addCaption("No client took part.");
  return { lanes: [...clients, service], arrows: recorder.arrows, frames: recorder.frames };
}

/** Plays events on a scene, and collects the frames and arrows. A step is a position in `frames`. */
class FrameRecorder {
  readonly frames: StoryboardFrame[] = [];
  readonly arrows: MessageArrow[] = [];
  readonly #scene: ElectionScene;
  readonly #clients: readonly string[];
  readonly #role: WinnerRole;
  /** The request of each reply. */
  readonly #invocations: ReadonlyMap<Event, Event | undefined>;
  /** The step after which each request was sent. Requests from before the first frame have no entry. */
  readonly #sentSteps = new Map<Event | undefined, number>();

  constructor(
    scene: ElectionScene,
    clients: readonly string[],
    role: WinnerRole,
    invocations: ReadonlyMap<Event, Event | undefined>,
  ) {
    this.#scene = scene;
    this.#clients = clients;
    this.#role = role;
    this.#invocations = invocations;
  }

  /** Adds a frame that shows the scene as it is now, and belongs to no event. */
  addCaption(text: string): void {
    this.frames.push({ text, title: text, lane: service, isFault: false, picture: this.#picture() });
  }

  /** Advances the scene without a frame. */
  play(event: Event): void {
    this.#scene.applyEvent(event);
    if (event.type === "invoke" && this.frames.length > 0) this.#sentSteps.set(event, this.frames.length - 1);
  }

  /** Shows a narrated event, `afterNs` after the last shown one. The first frame must be a caption. */
  playAndShow(event: Event, afterNs: number): void {
    // The remark describes the scene before the event.
    const remark = remarkOn(event, this.#scene);
    this.play(event);

    const lane = this.#scene.clientOf(event)!;
    const { text, isFault = false } = narrationOf(event, this.#role)!;
    const title = `event ${event.index} at ${secondsOf(event)}`;
    const frame = { text: `${lane} ${text}.${remark}`, title, lane, isFault, picture: this.#picture() };
    // A request from before the first frame starts there.
    const sentStep = this.#sentSteps.get(this.#invocations.get(event)) ?? 0;
    this.arrows.push(...arrowsOf(event, lane, sentStep, this.frames.length));
    addFrame(this.frames, frame, event, afterNs);
  }

  #picture(): StoryboardFrame["picture"] {
    return this.#scene.picture(this.#clients, this.#role);
  }
}

/** Remarks on an outdated list, or on the deletion of another client's znode. */
function remarkOn(event: Event, before: ElectionScene): string {
  if (event.type !== "ok") return "";
  if (event.f.endsWith("getChildren") && before.isOutdated(event))
    return " This reply is late: the list has changed since.";
  const owner = event.f === "delete" ? before.ownerOf(pathOf(event) ?? "") : undefined;
  return owner === undefined || owner === before.clientOf(event) ? "" : ` That znode belongs to ${owner}.`;
}

/** Appends a frame, or merges it into the same client's previous frame if it is an immediate consequence. */
function addFrame(frames: StoryboardFrame[], frame: StoryboardFrame, { f }: Event, afterNs: number): void {
  const last = frames.at(-1)!;
  const isConsequence =
    last.lane === frame.lane && ["believes", "disconnect", "leave", "release"].includes(f);
  if (afterNs >= pauseNs) {
    frames.push({ ...frame, text: `${(afterNs / 1e9).toFixed(1)} s later, ${frame.text}` });
  } else if (isConsequence) {
    frames[frames.length - 1] = { ...last, text: `${last.text} ${frame.text}`, picture: frame.picture };
  } else {
    frames.push(frame);
  }
}

/** The messages of the event in step `step`. */
function arrowsOf(
  { process, type, f }: Event,
  lane: string,
  sent: number,
  step: number,
): readonly MessageArrow[] {
  const reply = { from: service, to: lane, sent: step, taken: step, lost: false, text: f };
  if (process === watchesProcess) return [reply];
  if (typeof process !== "number") return [];
  const request = { ...reply, from: lane, to: service, sent };
  // A history does not say whether the request or the reply was lost.
  return type === "info" ? [{ ...request, lost: true, text: `${f}, or its reply` }] : [request, reply];
}

function secondsOf({ time }: Event): string {
  return `${(time / 1e9).toFixed(3)} s`;
}
