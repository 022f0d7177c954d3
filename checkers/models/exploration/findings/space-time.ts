import { nameOf, type Model, type Now } from "../../../../model/specification/index.ts";
import { decodeValue, type EncodedValue } from "../states/value-codec.ts";
import type { Counterexample, CounterexampleStep } from "./counterexample.ts";

/**
 * A message, from the step that sent it to the step that received it. Steps are numbered from 1; 0 is the
 * initial state.
 */
export interface MessageArrow {
  readonly from: string;
  readonly to: string;
  readonly sent: number;
  /** The step that received it; null if it is still in flight at the end. */
  readonly taken: number | null;
  /** True if the message was lost. */
  readonly lost: boolean;
  readonly text: string;
}

/** A counterexample as a space-time diagram (Lamport 1978): a lane for each actor, messages between them. */
export interface SpaceTime {
  readonly lanes: readonly string[];
  readonly arrows: readonly MessageArrow[];
  /** Steps that break the connection between two lanes. */
  readonly cuts: readonly Cut[];
}

interface Cut {
  readonly step: number;
  readonly from: string;
  readonly to: string;
}

/** The lane of the steps that have no actor. */
const laneOfNobody = "";

interface InFlight {
  readonly sent: number;
  readonly text: string;
}

/**
 * Finds the lanes and the messages of a counterexample: those that the model describes, and those in its
 * channels.
 */
export function spaceTimeOf(model: Model<unknown>, counterexample: Counterexample): SpaceTime {
  const { arrows: described, cuts } = trafficOf(model, counterexample);
  const arrows = [...described, ...arrowsInChannels(model, counterexample)];
  return { lanes: lanesOf(model, counterexample, [...arrows, ...cuts]), arrows, cuts };
}

/**
 * A model can name a variable as its `channel`. If that is "msgs", the entry `msgs[s1][s2]` lists the
 * messages from s1 to s2. What a step appends to such a list is sent; what it removes from the head is
 * received or lost.
 */
function arrowsInChannels(model: Model<unknown>, counterexample: Counterexample): readonly MessageArrow[] {
  const channel = model.presentation?.channel;
  if (channel === undefined) return [];
  const arrows: MessageArrow[] = [];
  /** The messages in each entry, such as "msgs[s1][s2]", oldest first. */
  const inFlight = new Map<string, InFlight[]>();
  const send = (entry: string, messages: readonly EncodedValue[], stepNumber: number): void => {
    const queue = inFlight.get(entry) ?? [];
    for (const message of messages) {
      const text = model.presentation?.message?.(decodeValue(message)) ?? JSON.stringify(message);
      queue.push({ sent: stepNumber, text });
    }
    inFlight.set(entry, queue);
  };

  const initialStep = 0;
  for (const [entry, messages] of initialChannels(counterexample.initial, channel)) {
    send(entry, messages, initialStep);
  }

  for (const [index, step] of counterexample.steps.entries()) {
    const stepNumber = index + 1;
    for (const { entry, before, after } of step.changes) {
      const ends = parseChannelEnds(entry, channel);
      if (ends === undefined) continue;
      if (!Array.isArray(before) || !Array.isArray(after)) continue;

      // One step can both receive and send. From [a, b] to [b, c], it ends the arrow of a and begins that of
      // c.
      const removed = removedCount(before, after);
      const lost = isLost(step, ends.to, removed);
      for (const { sent, text } of inFlight.get(entry)?.splice(0, removed) ?? []) {
        arrows.push({ ...ends, sent, taken: stepNumber, lost, text });
      }

      const keptCount = before.length - removed;
      send(entry, after.slice(keptCount), stepNumber);
    }
  }

  // What is left was never received.
  for (const [entry, queue] of inFlight) {
    const ends = parseChannelEnds(entry, channel);
    if (ends === undefined) continue;
    for (const { sent, text } of queue) arrows.push({ ...ends, sent, taken: null, lost: false, text });
  }
  return arrows;
}

/** The messages and cuts that the model describes itself, in `presentation.traffic`. */
function trafficOf(
  { presentation }: Model<unknown>,
  { initial, steps }: Counterexample,
): { arrows: MessageArrow[]; cuts: Cut[] } {
  const arrows: MessageArrow[] = [];
  const channels: (string | undefined)[] = [];
  const cuts: Cut[] = [];
  const states = [initial, ...steps.map(({ state }) => state)];
  const stateAt = (step: number): Now<unknown> => decodeValue(states[step]!) as Now<unknown>;
  for (const [index, { action, parameters }] of steps.entries()) {
    const step = index + 1;
    const taken = { action, parameters: parameters.map(decodeValue) };
    const traffic = presentation?.traffic?.(stateAt(step - 1), stateAt(step), taken) ?? [];
    for (const event of traffic) {
      const { from, to, kind, channel } = event;
      if (kind === "cut") {
        cuts.push({ step, from, to });
      } else if (kind === "send") {
        arrows.push({ from, to, sent: step, taken: null, lost: false, text: event.text });
        channels.push(channel);
      } else {
        // The oldest message in flight between the two is received or lost.
        const oldest = arrows.findIndex(
          (arrow, at) =>
            arrow.from === from && arrow.to === to && arrow.taken === null && channels[at] === channel,
        );
        if (oldest >= 0) arrows[oldest] = { ...arrows[oldest]!, taken: step, lost: kind === "lose" };
      }
    }
  }
  return { arrows, cuts };
}

/**
 * The number of messages that were removed from the head of a channel: the smallest number that explains the
 * change. From [a, b] to [b, c], it is 1, although the step could also have removed both and sent b again.
 */
function removedCount(before: readonly EncodedValue[], after: readonly EncodedValue[]): number {
  const oldMessages = before.map((message) => JSON.stringify(message));
  const newMessages = after.map((message) => JSON.stringify(message));
  for (let removed = 0; removed < before.length; removed++) {
    const keptMessages = oldMessages.slice(removed);
    if (keptMessages.every((message, i) => newMessages[i] === message)) return removed;
  }
  return before.length;
}

/** A message counts as received only if its receiver removes it alone, in a step that is not a fault. */
function isLost(step: CounterexampleStep, to: string, removed: number): boolean {
  return step.fault || step.actor !== to || removed > 1;
}

/** The ends of an entry such as "msgs[s1][s2]", if `channel` is "msgs". */
function parseChannelEnds(entry: string, channel: string): { from: string; to: string } | undefined {
  const [, name, from, to] = /^(\w+)\[([^\]]+)\]\[([^\]]+)\]$/.exec(entry) ?? [];
  if (from === undefined || to === undefined) return undefined;
  return name === channel ? { from, to } : undefined;
}

/** Each entry of the channel, such as "msgs[s1][s2]", with the messages that it has at first. */
function initialChannels(initial: EncodedValue, channel: string): [string, EncodedValue[]][] {
  const channels: [string, EncodedValue[]][] = [];
  for (const [from, row] of tableEntries((initial as Record<string, EncodedValue>)[channel])) {
    for (const [to, messages] of tableEntries(row))
      if (Array.isArray(messages)) channels.push([`${channel}[${from}][${to}]`, messages]);
  }
  return channels;
}

/** The entries of an encoded table, by the names of their identities. Any other value has none. */
function tableEntries(table: EncodedValue | undefined): [string, EncodedValue][] {
  type EncodedTable = { readonly "#map"?: readonly [{ readonly "#id": string }, EncodedValue][] };
  const entries = (table as EncodedTable | undefined)?.["#map"] ?? [];
  return entries.map(([key, value]) => [key["#id"], value]);
}

/** Everyone who acts or communicates: first the model's identities in their order, then other names. */
function lanesOf(
  model: Model<unknown>,
  { steps, kind }: Counterexample,
  links: readonly Pick<Cut, "from" | "to">[],
): string[] {
  const used = new Set<string>();
  for (const { actor } of steps) if (actor !== null) used.add(actor);
  for (const { from, to } of links) used.add(from).add(to);
  // In a walk, the reader chooses the steps one by one. So all members of the first set of identities get
  // their lanes at once. Otherwise the diagram would shift whenever another one acts for the first time.
  if (kind === "walk") for (const member of model.identities[0]?.members ?? []) used.add(nameOf(member));

  const identities = model.identities.flatMap(({ members }) => members.map(nameOf));
  const lanes = identities.filter((name) => used.has(name));
  for (const name of used) if (!identities.includes(name)) lanes.push(name);
  if (steps.some(({ actor }) => actor === null)) lanes.push(laneOfNobody);
  return lanes;
}
