/* What the plan of each family may say. A stored run opens whatever its plans say, but none of them runs unchecked. */
import { z } from "zod";
import { InputError, isClientFault, locatingErrors } from "../../model/index.ts";
import { firstIssue } from "../io/files/json-file.ts";
import { hintOfNames } from "../io/terminal/names.ts";
import { lostRequests } from "./client-faults.ts";
import { failpointFamily } from "./faults/failpoints.ts";
import type { FaultPlan } from "./faults/fault-family.ts";
import type { Schedule } from "./schedule.ts";

type Fields = { readonly [name: string]: z.ZodType };

const oneOf = (...words: readonly string[]): z.ZodType => z.enum(words).optional();
const between = (min: number, max: number): z.ZodType => z.number().min(min).max(max).optional();
const text = z.string().optional();
const flag = z.boolean().optional();
const ms = between(0, 60_000);
const yearMs = 365 * 86_400_000;

const first = z.int().nonnegative().optional();
const servers = { target: z.enum(["leader", "one", "minority", "majority", "all"]), first };
const links = { around: oneOf("leader", "one", "all"), first, direction: oneOf("both", "from", "to") };
const delays = { ...links, minMs: ms, spreadMs: ms };
const shape = z.enum(["leader-alone", "one", "halves", "one-way", "ring", "bridge"]);
const script = { swapped: flag, restMs: ms };

/** A family that is not listed has an empty plan. */
const fieldsByFamily: { readonly [family: string]: Fields } = {
  partition: { shape, first, direction: oneOf("from", "to") },
  loss: { ...links, percent: between(0, 100) },
  delay: delays,
  reset: links,
  "cut-address": { ...links, network: z.literal([0, 1]).optional() },
  kill: servers,
  stop: servers,
  pause: servers,
  "power-cut": servers,
  move: { ...servers, lookup: oneOf("fails", "stale") },
  "cpu-throttle": { ...servers, percent: between(1, 100) },
  "disk-full": servers,
  "disk-error": { ...servers, operation: oneOf("fsync", "write") },
  "slow-disk": { ...servers, delayMs: ms },
  "corrupt-log": { ...servers, damage: oneOf("torn", "flipped") },
  clock: { ...servers, offsetMs: between(-yearMs, yearMs) },
  "clock-rate": { ...servers, percent: between(10, 1000) },
  reconfig: { change: oneOf("remove", "add", "replace"), target: servers.target.optional(), first },
  "stalled-snap": { first },
  "left-behind": { ...script, aloneMs: ms, deathMs: ms },
  "mid-join": { ...script, at: text, inject: text, awayMs: ms },
  "lone-log": { ...script, at: text, servesMs: ms },
  "deposed-leader": { ...script, awayMs: ms },
  truncation: { ...script, restarts: flag },
  restarts: script,
  "slow-power-cut": { swapped: flag, delayMs: ms, slowMs: ms },
  "late-requests": { swapped: flag, firstMs: ms, secondMs: ms },
};

/** `requireNodes` checks the names in them. */
const fieldsOfClientFaults: Fields = {
  ...delays,
  target: text,
  from: text,
  among: z.array(z.string()).optional(),
  shape: shape.optional(),
  request: oneOf(...lostRequests),
};

/** Throws InputError, with the number of the fault, for a plan that does not say what its author has meant. */
export function requirePlans({ faults }: Pick<Schedule, "faults">): void {
  for (const [at, { family, plan }] of faults.entries()) {
    // `parseSchedule` has read the plans of failpoints already.
    if (family === failpointFamily.name) continue;
    const fields = isClientFault(family) ? fieldsOfClientFaults : (fieldsByFamily[family] ?? {});
    locatingErrors(`fault ${at + 1} of the schedule, ${family}`, () => requireFields(plan, fields));
  }
}

function requireFields(plan: FaultPlan, fields: Fields): void {
  const names = Object.keys(fields);
  const unknown = Object.keys(plan).find((name) => !names.includes(name));
  if (unknown !== undefined)
    throw new InputError(
      `its plan has the unknown key '${unknown}'`,
      names.length === 0 ? "leave its plan empty" : hintOfNames(unknown, names),
    );
  const { error } = z.object(fields).safeParse(plan);
  if (error !== undefined)
    throw new InputError(firstIssue(error), "--print-schedule shows the plans of a run");
}
