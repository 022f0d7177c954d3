import { type PacketFault, type ProgramStep, copiesIn, parseProgramStep } from "../faults/program-steps.ts";
import type { Turns } from "../programs/task.ts";

/*
 * Which faults to try where. As in CHESS (Musuvathi and Qadeer, PLDI 2007), all executions with fewer
 * disturbances come first. As in LDFI (Alvaro et al., SIGMOD 2015), the places for one more fault come from
 * an execution that succeeded, so a second fault can strike the recovery from the first. Differs: there is no
 * lineage, so every packet is a place.
 *
 * A *scenario* is a list of steps for copies of a program. A *trial* adds faults to it, as further steps:
 *
 *     scenario   c0 joins, c1 joins, c0 leaves, all take turns
 *     trial      c0 joins, [disconnect c0], c1 joins, [resume c0], c0 leaves, all take turns
 *
 * This fault was inserted `at` 1, and has a *span* of 1: it is undone after one step of the scenario.
 */

/** A scenario with some faults among its steps. */
export interface FaultTrial {
  readonly scenario: string;
  readonly steps: readonly ProgramStep[];
  /** The steps that were added to the scenario as faults. */
  readonly faults: readonly ProgramStep[];
  /** The index of the first step during which another fault may strike, or `noMoreFaults`. */
  readonly firstFaultStep: number;
  /**
   * The `similarityKey` of each fault, joined; empty without faults. Trials with the same key probably run
   * the same code of the program, so `TrialQueue` prefers keys that it has seen less often.
   */
  readonly key: string;
}

/** The `firstFaultStep` of a scenario that is too slow for further faults. No step has this index. */
export const noMoreFaults: number = Infinity;

/** True for a scenario that takes seconds, and therefore gets no faults. */
export function isSlowScenario({ firstFaultStep }: FaultTrial): boolean {
  return firstFaultStep === noMoreFaults;
}

/** A packet that was seen during the step `at`. */
export interface FaultPlace extends Omit<PacketFault, "act"> {
  readonly at: number;
}

/** The last step of every trial. */
export const takeTurns: ProgramStep = { do: "program", act: "all take turns" };

/** The scenarios for at most this many copies, without faults. */
export function scenariosFor({ take }: Turns, copies: number): readonly FaultTrial[] {
  const two = "c0 joins, c1 joins";
  const three = "c0 joins, c1 joins, c2 joins";
  // Nobody can be asked to stop waiting for a lock.
  const middleGoes = take === "lead" ? "c1 leaves" : "expire c1";
  const quick = [
    { scenario: "hand-over and rejoin", script: `${two}, c0 leaves, c0 joins, c1 leaves`, firstFaultStep: 0 },
    {
      scenario: "a waiter in the middle goes",
      script: `${three}, ${middleGoes}, c0 leaves`,
      firstFaultStep: 2,
    },
    { scenario: "the holder's session expires", script: `${two}, expire c0, c1 leaves`, firstFaultStep: 1 },
  ];
  // Each of these takes seconds, so they get no further faults.
  const slow = [
    { scenario: "all servers are down", script: `${two}, outage, time passes` },
    { scenario: "a long hold", script: `${two}, time passes, time passes, time passes` },
    { scenario: "the holder is cut off", script: `${two}, disconnect c0, expire c0, time passes, resume c0` },
    { scenario: "the holder dies", script: `${two}, c0 dies, time passes` },
    { scenario: "a waiter in the middle dies", script: `${three}, c1 dies, time passes` },
    {
      scenario: "all sessions expire",
      script: `${two}, disconnect c0, disconnect c1, expire c1, expire c0, time passes, resume c0, resume c1`,
    },
    { scenario: "all servers are down, with two waiters", script: `${three}, outage, time passes` },
  ];
  const trials = [
    ...quick.map(({ scenario, script, firstFaultStep }) =>
      trialWithoutFaults(scenario, script, firstFaultStep),
    ),
    ...slow.map(({ scenario, script }) => trialWithoutFaults(scenario, script, noMoreFaults)),
  ];
  return trials.filter(({ steps }) => copiesIn(steps) <= copies);
}

function trialWithoutFaults(scenario: string, script: string, firstFaultStep: number): FaultTrial {
  const steps = script.split(", ").map((text) => parseProgramStep(text)!);
  return { scenario, steps: [...steps, takeTurns], faults: [], firstFaultStep, key: "" };
}

/** A program that polls repeats its requests without end, so only this many of a kind get faults. */
const repetitionsMax = 3;
/** A delayed packet is delivered after this many steps. */
const delaySteps = 2;

/** Every trial with one more fault: at each of these packets, and between any two steps. */
export function withOneMoreFault(trial: FaultTrial, places: readonly FaultPlace[]): readonly FaultTrial[] {
  const lastStep = trial.steps.length - 1;
  const atPackets = places
    .filter(({ at }) => trial.firstFaultStep <= at && at < lastStep)
    .filter(({ nth }) => nth <= repetitionsMax)
    .flatMap((place) => withFaultAtPacket(trial, place));

  const betweenSteps = [...trial.steps.keys()]
    .filter((at) => at > trial.firstFaultStep)
    .flatMap((at) => withFaultBefore(trial, at));
  return [...atPackets, ...betweenSteps];
}

/** The packet is lost or delayed. If it is a request, the session can also expire at that moment. */
function withFaultAtPacket(trial: FaultTrial, { at, ...place }: FaultPlace): readonly FaultTrial[] {
  const fault = (act: PacketFault["act"]): ProgramStep => ({ do: "program", act, ...place });
  const trials = [insertFault(trial, at, fault("lose")), insertFault(trial, at, fault("delay"), delaySteps)];
  if (place.packet.endsWith("request")) trials.push(insertFault(trial, at, fault("expire at")));
  return trials;
}

/** Each copy that has appeared so far loses its session, or its connection for no step or for one. */
function withFaultBefore(trial: FaultTrial, at: number): readonly FaultTrial[] {
  // A fault ends before the last step at the latest, so both spans would give the same trial there.
  const spans = trial.steps[at] === takeTurns ? [0] : [0, 1];
  const copies = copiesIn(trial.steps.slice(0, at));
  const trials: FaultTrial[] = [];
  for (let client = 0; client < copies; client++) {
    trials.push(insertFault(trial, at, { do: "program", act: "expire", client }));
    for (const span of spans)
      trials.push(insertFault(trial, at, { do: "program", act: "disconnect", client }, span));
  }
  return trials;
}

/** Inserts a fault before the step `at`. With `span`, the fault is undone after that many steps. */
function insertFault(trial: FaultTrial, at: number, fault: ProgramStep, span?: number): FaultTrial {
  const steps = [...trial.steps];
  if (span !== undefined && "client" in fault) {
    // The last step needs all copies, so the fault ends before it at the latest.
    const resumeIndex = Math.min(at + span, steps.length - 1);
    steps.splice(resumeIndex, 0, { do: "program", act: "resume", client: fault.client });
  }
  // The `resume` went in first, because inserting the fault shifts all later positions.
  steps.splice(at, 0, fault);

  const key = `${trial.key},${similarityKey(trial, at, fault, span)}`;
  // The next fault may only come after this one, so that no pair is tried in both orders. A fault at a packet
  // is only armed by its step and strikes in the next one. Any other fault causes packets in its own step.
  const firstFaultStep = "packet" in fault ? at + 1 : at;
  return { ...trial, steps, faults: [...trial.faults, fault], firstFaultStep, key };
}

/**
 * The features of a fault that probably decide which code of the program runs. The key is only compared,
 * never parsed. For example, "expire c1" and "expire c2" before the same step get the same key.
 */
function similarityKey(trial: FaultTrial, at: number, fault: ProgramStep, span: number | undefined): string {
  const hitsLaterCopy = "client" in fault && fault.client > 0;
  if (!("packet" in fault)) {
    const isAfterSecondStep = at > 1;
    return [fault.act, span, isAfterSecondStep, hitsLaterCopy].join();
  }
  // Only lost writes are told apart by their number.
  const nth = losesWrite(fault) && fault.nth;
  return [fault.act, fault.packet, trial.steps[at]!.act, nth, hitsLaterCopy].join();
}

/** The client cannot know whether its write has happened, which is the hardest case to handle. */
export function losesWrite(fault: ProgramStep): boolean {
  return fault.act === "lose" && /^(?:create|delete|setData|multi)/.test(fault.packet);
}
