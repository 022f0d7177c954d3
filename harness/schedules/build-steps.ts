import {
  type Breakpoint,
  type MessageType,
  type StepFault,
  keepsDead,
  stepFaults,
} from "../../model/index.ts";
import type { AwaitedRole, ScheduleStep } from "./step.ts";

/* Makes steps, for code that writes schedules: `import * as step`, then `step.kill("L")`. */

export const releaseAll: ScheduleStep = { do: "release all" };
export const end: ScheduleStep = { do: "end" };

export function fault(kind: StepFault, server: string, amount?: number): ScheduleStep {
  return { do: "fault", kind, server, ...(amount === undefined ? {} : { amount }) };
}

export function undo(kind: StepFault, server: string): ScheduleStep {
  return { do: "undo", kinds: [kind], server };
}

export function kill(server: string): ScheduleStep {
  return fault("kill", server);
}

export function start(server: string): ScheduleStep {
  return { do: "undo", kinds: stepFaults.filter(keepsDead), server };
}

export function sleep(ms: number): ScheduleStep {
  return { do: "sleep", ms };
}

export function hold(types: readonly MessageType[], from: string, to: string): ScheduleStep {
  return { do: "hold", types, from, to };
}

export function pass(type: MessageType, from: string, to: string): ScheduleStep {
  return { do: "pass", types: [type], from, to };
}

export function awaitMessage(
  types: readonly MessageType[],
  from: string,
  to: string,
  orMs?: number,
): ScheduleStep {
  return { do: "await message", types, from, to, ...waitLimit(orMs) };
}

export function breakAt(breakpoint: Breakpoint, server: string): ScheduleStep {
  return { do: "break", breakpoint, server };
}

export function awaitBreak(server: string, orMs?: number): ScheduleStep {
  return { do: "await break", server, ...waitLimit(orMs) };
}

export function continueOn(server: string): ScheduleStep {
  return { do: "continue", server };
}

export function awaitRole(server: string, role: AwaitedRole, orMs?: number): ScheduleStep {
  return { do: "await role", server, role, ...waitLimit(orMs) };
}

export function awaitResponse(number: number, orMs?: number): ScheduleStep {
  return { do: "await answer", number, ...waitLimit(orMs) };
}

export function waitLimit(orMs: number | undefined): { readonly orMs?: number } {
  return orMs === undefined ? {} : { orMs };
}
