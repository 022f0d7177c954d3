import type { MessageArrow } from "../../checkers/models/index.ts";
import { type Event, plural, watchesProcess } from "../../model/index.ts";
import { invocationsOf, pathOf, pauseNs } from "./requests.ts";
import { type ElectionScene, service } from "./scene.ts";
import { type Narration, narrationOf, type WinnerRole } from "./sentences.ts";
import type { Storyboard, StoryboardFrame } from "./storyboard.ts";

/*
 * Turns the chosen events of an election into the frames and arrows of a storyboard. A frame has a sentence,
 * and a picture of the *scene*: the znodes and clients at that moment. A *lane* is the column of one client,
 * or of the service. The sentences read like these:
 *
 *     The state at 1.204 s
 *     c1 creates n-1.
 *     c1 reads the list: n-1. c1 is now leading.        (two events, merged into one frame)
 *     4.0 s later, c1 loses its session, and does not know it yet.
 */

/**
 * A long storyboard keeps this many events at its end (the symptom), and around its first fault (the cause).
 */
const keptInRow = 12;
/** A storyboard with up to this many events keeps all. */
const eventsMax = 48;

/** These events usually follow from their client's previous one, as a claim follows from a read. */
const consequences: readonly string[] = ["believes", "disconnect", "leave", "release"];

/** What a frame says about its event: whose it is, and what has happened. */
interface Line extends Narration {
  readonly lane: string;
}

/**
 * Plays all `events` on the scene, and makes a frame for each of the `chosenEvents` among them. An event that
 * belongs to no client, or has no narration, gets no frame. `essential` events are never left out.
 */
export function buildFrames(
  events: readonly Event[],
  chosenEvents: readonly Event[],
  essential: readonly Event[],
  scene: ElectionScene,
  role: WinnerRole,
): Omit<Storyboard, "marked"> {
  const lines = new Map<Event, Line>();
  for (const event of shortened(chosenEvents, essential, role)) {
    const lane = scene.clientOf(event);
    const narration = narrationOf(event, role);
    if (lane !== undefined && narration !== undefined) lines.set(event, { lane, ...narration });
  }
  const clients = [...new Set([...lines.values()].map(({ lane }) => lane))].sort();
  const recorder = new FrameRecorder(scene, clients, role, invocationsOf(events));

  const shown: Event[] = [];
  for (const event of events) {
    const line = lines.get(event);
    if (line === undefined) {
      recorder.play(event);
      continue;
    }
    if (shown.length === 0) recorder.addCaption(`The state at ${secondsOf(event)}`);
    const previous = shown.at(-1) ?? event;
    const leftOut = chosenEvents.indexOf(event) - chosenEvents.indexOf(previous) - 1;
    if (leftOut > 0) recorder.addCaption(`Left out: ${plural(leftOut, "event")}.`);
    recorder.playAndShow(event, line, event.time - previous.time);
    shown.push(event);
  }
  if (shown.length === 0) recorder.addCaption("No client took part.");
  const { arrows, frames } = recorder;
  return { lanes: [...clients, service], arrows, frames };
}

function shortened(
  events: readonly Event[],
  essential: readonly Event[],
  role: WinnerRole,
): readonly Event[] {
  if (events.length <= eventsMax) return events;
  const faults = events.filter((event) => narrationOf(event, role)?.isFault === true).slice(0, keptInRow);
  const kept = new Set([...faults, ...essential.slice(0, eventsMax), ...events.slice(-keptInRow)]);
  const cause = faults[0] === undefined ? 0 : events.indexOf(faults[0]);
  return events.filter((event, position) => kept.has(event) || Math.abs(position - cause) < keptInRow);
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
  readonly #sentSteps = new Map<Event, number>();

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

  /** Advances the scene, and shows the event. It came `afterNs` after the last one that was shown. */
  playAndShow(event: Event, { lane, text, isFault = false }: Line, afterNs: number): void {
    // The remark describes the scene before the event.
    const remark = remarkOn(event, this.#scene);
    this.play(event);

    const title = `event ${event.index} at ${secondsOf(event)}`;
    const frame = { text: `${lane} ${text}.${remark}`, title, lane, isFault, picture: this.#picture() };
    addOrMergeFrame(this.frames, frame, event, afterNs);
    this.arrows.push(...arrowsOf(event, lane, this.#stepOfRequest(event), this.frames.length - 1));
  }

  /** The step in which the request of this reply was sent; 0 if that was before the first frame. */
  #stepOfRequest(reply: Event): number {
    const request = this.#invocations.get(reply);
    return request === undefined ? 0 : (this.#sentSteps.get(request) ?? 0);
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
function addOrMergeFrame(
  frames: StoryboardFrame[],
  frame: StoryboardFrame,
  { f }: Event,
  afterNs: number,
): void {
  const last = frames.at(-1);
  const isConsequence = last !== undefined && last.lane === frame.lane && consequences.includes(f);
  if (afterNs >= pauseNs) {
    frames.push({ ...frame, text: `${(afterNs / 1e9).toFixed(1)} s later, ${frame.text}` });
  } else if (isConsequence) {
    frames[frames.length - 1] = { ...last, text: `${last.text} ${frame.text}`, picture: frame.picture };
  } else {
    frames.push(frame);
  }
}

/**
 * The messages of an event that is shown in step `step`: a watch event, or a request with its reply. The
 * request was sent in step `sent`. Other events, such as a client's claim, have no messages.
 */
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
