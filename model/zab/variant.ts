import {
  disabled,
  type Action,
  type Adding,
  type HistoryGuarantee,
  type Server,
  type VariantShape,
} from "../specification/index.ts";
import type { ReadRule } from "./clients.ts";
import { operations, type Operation } from "./client-history.ts";
import { extended } from "./protocol/log.ts";
import { rulesOfZab, type Rules } from "./protocol/rules.ts";
import { deliveredBy, type AnyMessage, type AnyZab, type Outcome, type Zab } from "./protocol/state.ts";
import { steps, type Protocol, type StepName, type StepParameters, type Steps } from "./protocol/steps.ts";

/**
 * ZAB with a change: `zabcheck explore zab --variant ./my-variant.ts`. `Added` has the variables that it adds,
 * and `Message` is the union of its new messages.
 *
 * @example
 * import type { ZabVariant } from "zabcheck/model/zab";
 *
 * export default {
 *   summary: "the longest log wins",
 *   rules: { isMoreRecent: (one, other) => one.log.length > other.log.length },
 * } satisfies ZabVariant;
 */
export interface ZabVariant<Added = object, Message extends AnyMessage = never> extends Adding<
  Zab<Message>,
  Added
> {
  /** Replaces some of the five decisions in protocol/rules.ts. `quorum` gets the number of servers. */
  readonly rules?: Partial<Pick<Rules, "newEpoch" | "isStale" | "isPromise" | "isMoreRecent">> & {
    readonly quorum?: (servers: number) => number;
  };
  /** Replaces some of the steps in protocol/steps.ts. */
  readonly steps?: Partial<Steps<Zab<Message> & Added>>;
  /** Replaces what a server answers to a read. */
  readonly read?: ReadRule<Added, Message>;
  /** The operations that its own steps answer in place of the model, with `endRead` or `endWrite`. */
  readonly operations?: readonly Operation[];
  /** What clients may hope for, although ZooKeeper does not guarantee it. */
  readonly expects?: readonly HistoryGuarantee[];
}

export const variantShape: VariantShape<ZabVariant> = {
  rules: { parts: functions(["quorum", "newEpoch", "isStale", "isPromise", "isMoreRecent"]) },
  steps: { parts: functions(Object.keys(steps)) },
  read: "function",
  operations: { someOf: operations },
  expects: "objects",
};

function functions(names: readonly string[]): VariantShape {
  return Object.fromEntries(names.map((name) => [name, "function"]));
}

/** ZAB for these servers, with the changes of a variant. */
export function protocolOf(servers: readonly Server[], variant: ZabVariant = {}): Protocol {
  const rules = rulesOfZab(servers);
  const quorum = variant.rules?.quorum?.(servers.length) ?? rules.quorum;
  if (!(quorum >= 0 && quorum <= servers.length))
    throw new RangeError(`the variant's quorum is ${quorum}; expected a number up to ${servers.length}`);
  const replaced = Object.entries(variant.steps ?? {}).map(([name, step]) => [
    name,
    observed(step as AnyStep),
  ]);
  return {
    rules: { ...rules, ...variant.rules, quorum },
    steps: { ...steps, ...Object.fromEntries(replaced) },
  };
}

type AnyStep = (zab: Zab, rules: Rules, actor: Server, ...more: unknown[]) => Outcome;

/** The same as `observed`, for an action that a variant adds. Any server may deliver in it. */
export function withDeliveries(action: Action<Zab>, servers: readonly Server[]): Action<Zab> {
  return {
    ...action,
    wrapped: action.effect,
    effect(now, next, ...parameters) {
      if (action.effect(now, next, ...parameters) === disabled) return disabled;
      for (const server of servers)
        next.everDelivered = extended(next.everDelivered, deliveredBy(next, server));
    },
  };
}

/** The properties read `everDelivered`, so it must also have what is delivered without `deliverUpTo`. */
function observed(step: AnyStep): AnyStep {
  return (zab, rules, actor, ...more) => {
    const outcome = step(zab, rules, actor, ...more);
    if (outcome !== disabled) zab.everDelivered = extended(zab.everDelivered, deliveredBy(zab, actor));
    return outcome;
  };
}

/** For a variant's `steps`: takes ZAB's own step, and then `addition` if that step was possible. */
export function after<Name extends StepName, State extends AnyZab = Zab>(
  name: Name,
  addition: Steps<State>[Name],
): Partial<Steps<State>> {
  if (!Object.hasOwn(steps, name))
    throw new RangeError(`unknown step '${name}'; there are: ${Object.keys(steps).join(", ")}`);
  return {
    [name]: (zab: State, rules: Rules, ...parameters: StepParameters[Name]) => {
      if (steps[name](zab, rules, ...parameters) === disabled) return disabled;
      return addition(zab, rules, ...parameters);
    },
  };
}
