import { isWriteRequest } from "../../../clusters/protocol/index.ts";
import { type CopyFault, type ProgramStep, copiesIn } from "../../schedules/program-steps.ts";

/*
 * Which faults to try where. As in CHESS (Musuvathi and Qadeer, PLDI 2007), all executions with fewer
 * disturbances come first. As in LDFI (Alvaro et al., SIGMOD 2015), the places for one more fault come from
 * an execution that succeeded, so a second fault can disturb the recovery from the first. Differs: there is
 * no lineage, so every packet is a place.
 *
 * A *scenario* is a list of steps for copies of a program. A *trial* adds faults to it, as further steps:
 *
 *     scenario   c0 joins, c1 joins, c0 leaves, all take turns
 *     trial      c0 joins, [disconnect c0], c1 joins, [resume c0], c0 leaves, all take turns
 *
 * This fault was inserted `at` 1, and has a *span* of 1: it is undone after one step of the scenario.
 *
 * The plan is finite. A brief fault is tried at every place. A long fault takes seconds, and there are
 * thousands of pairs, so those are tried once for each *kind*: trials that probably run the same code.
 */

/** A scenario with some faults among its steps. */
export interface FaultTrial {
  readonly scenario: string;
  readonly steps: readonly ProgramStep[];
  /** The steps that were added to the scenario as faults. */
  readonly faults: readonly (ProgramStep & CopyFault)[];
  /** The index of the first step during which another fault may be injected, or `noMoreFaults`. */
  readonly firstFaultStep: number;
  /** The index of the last step in which a copy recovers from the last fault. */
  readonly recoveryStep?: number;
  /** True if it needs new processes and an empty znode. */
  readonly isFirstTurn?: boolean;
  /** Only compared, never parsed. */
  readonly kind: string;
  /** True if one trial of its kind is enough. */
  readonly standsForKind?: boolean;
}

/** The `firstFaultStep` of a trial that is too slow for further faults. No step has this index. */
export const noMoreFaults: number = Infinity;

/** True for a trial that takes seconds. */
export function isSlow({ steps }: FaultTrial): boolean {
  return steps.some((step) => ["time passes", "outage", "dies"].includes(step.act) || "length" in step);
}

/** A packet during the step `at`, or without one, the moment before that step. */
export interface FaultPlace extends Pick<CopyFault, "client" | "packet" | "nth"> {
  readonly at: number;
  /** `Director.situationOf` the copy before that step. */
  readonly situation: string;
}

/** Which second faults to try: one of each kind in the recovery from the first, or all. */
export type PairChoice = "recovery" | "all";

/** A fault without its place. With `span`, it is undone after that many steps. */
interface FaultForm extends Pick<CopyFault, "act" | "length"> {
  readonly span?: number;
}

const betweenSteps: readonly FaultForm[] = [
  { act: "expire" },
  { act: "disconnect", span: 0 },
  { act: "disconnect", span: 1 },
  { act: "disconnect", length: "beyond the timeout" },
  ...(["disconnect", "silence", "freeze"] as const).flatMap((act): FaultForm[] => [
    { act, length: "within the session" },
    { act, length: "beyond the session" },
  ]),
];

function formsAtPacket(packet: string): readonly FaultForm[] {
  const [op = "", direction] = packet.split(" ");
  const forms: FaultForm[] = [
    { act: "lose" },
    { act: "delay", span: 2 },
    { act: "disconnect", length: "within the session" },
    { act: "disconnect", length: "beyond the timeout" },
    { act: "silence", length: "beyond the session" },
    // A frozen copy wakes up to a packet that is long out of date.
    direction === "request" ? { act: "expire" } : { act: "freeze", length: "beyond the session" },
  ];
  return direction === "request" && isWriteRequest(op) ? [...forms, { act: "lag" }] : forms;
}

/**
 * A program that polls repeats its requests without end, so only this many equal ones in a step get faults.
 */
const repetitionsMax = 3;

/** The trials of the plan that add one fault to this one. `places` are those that it has shown. */
export function withOneMoreFault(
  trial: FaultTrial,
  places: readonly FaultPlace[],
  pairs: PairChoice,
): readonly FaultTrial[] {
  const [first] = trial.faults;
  const isWanted = ({ at, client, packet }: FaultPlace): boolean => {
    if (first === undefined || pairs === "all") return true;
    return packet !== undefined && client === first.client && at <= trial.recoveryStep!;
  };
  return places.filter(isWanted).flatMap((place) =>
    formsAt(place, trial)
      .filter(({ length }) => first === undefined || length === undefined)
      .map((form) => ({
        ...insertFault(trial, place, form),
        standsForKind: first === undefined ? form.length !== undefined : pairs !== "all",
      })),
  );
}

function formsAt({ at, client, packet, nth = 1 }: FaultPlace, trial: FaultTrial): readonly FaultForm[] {
  const { steps, firstFaultStep, isFirstTurn = false } = trial;
  const isLastStep = at === steps.length - 1;
  if (packet === undefined) {
    const hasAppeared = client < copiesIn(steps.slice(0, at));
    if (at <= firstFaultStep || !hasAppeared || isFirstTurn) return [];
    // A fault ends before the last step at the latest, so both spans would give the same trial there.
    return betweenSteps.filter(({ span }) => !isLastStep || span !== 1);
  }
  if (at < firstFaultStep || isLastStep || nth > repetitionsMax) return [];
  // A first turn costs two processes, so it gets fewer long faults: for one copy, and only the longest.
  return formsAtPacket(packet).filter(
    ({ length }) => !isFirstTurn || length === undefined || (client === 0 && length === "beyond the timeout"),
  );
}

function insertFault(trial: FaultTrial, place: FaultPlace, form: FaultForm): FaultTrial {
  const { at, situation: _, ...target } = place;
  const { span, ...what } = form;
  const fault = { do: "program", ...what, ...target } as const;
  const steps = trial.steps.toSpliced(at, 0, fault);
  // The next fault may only come after this one, so that no pair is tried in both orders. A fault at a packet
  // is only armed by its step and injected in the next one. Any other fault causes packets in its own step.
  const injectionStep = place.packet === undefined ? at : at + 1;
  // The last step needs all copies, so the fault ends before it at the latest.
  const recoveryStep = span === undefined ? injectionStep : Math.min(at + 1 + span, steps.length - 1);
  if (span !== undefined)
    steps.splice(recoveryStep, 0, { do: "program", act: "resume", client: place.client });

  const isFinal = trial.faults.length > 0 || form.length !== undefined || trial.isFirstTurn === true;
  return {
    ...trial,
    steps,
    faults: [...trial.faults, fault],
    firstFaultStep: isFinal ? noMoreFaults : injectionStep,
    recoveryStep,
    kind: kindOf(trial, place, form),
  };
}

/** The features of a trial with one more fault that probably decide which code of the program runs. */
function kindOf(trial: FaultTrial, { packet, nth, situation }: FaultPlace, form: FaultForm): string {
  const [first] = trial.faults;
  if (first === undefined)
    return [trial.isFirstTurn, form.act, form.length, form.span, packet, nth, situation].join();
  // A fault at a packet interrupts one request. Without a packet, the copy's situation decides its recovery.
  const recovery = first.packet === undefined ? trial.kind : [first.act, first.packet, first.nth];
  return [recovery, form.act, packet].join();
}
