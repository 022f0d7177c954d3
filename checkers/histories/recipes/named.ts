import { type CallForms, type Event, lockFunction, lockFunctions } from "../../../model/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { checkBarriers } from "./barriers.ts";
import { checkQueue } from "./queue.ts";
import { checkUniqueIds } from "./unique-ids.ts";
import { checkLocks } from "./locks.ts";
import type { RecipeOptions } from "./options.ts";
import { checkMembership } from "./membership.ts";

type Check = (events: readonly Event[], options?: RecipeOptions) => readonly Verdict[];

/** A check that is more than one sequential specification, with the name that `--as` takes. */
export interface NamedCheck {
  readonly name: string;
  /** Whether it looks at operations of this name. */
  covers(f: string): boolean;
  /** For events as our own clients and models record them. `checkRecorded` takes those of other tools. */
  readonly check: Check;
}

export interface NamedRecipe extends NamedCheck {
  readonly functions: readonly string[];
  readonly forms: CallForms;
}

/** The specifications of `namedSpecifications` are checked by linearizability instead. */
export const namedChecks: readonly NamedRecipe[] = [
  {
    ...recipe("lock", lockFunctions, checkLocks, { isLock: true, hasOwners: true }),
    covers: (f) => lockFunction(f) !== undefined,
  },
  recipe("recipe-queue", ["enqueue", "dequeue", "drain"], checkQueue),
  recipe("barrier", ["enter", "leave"], checkBarriers, { waits: true }),
  recipe("membership", ["join", "leave", "members"], checkMembership, { readsLists: true }),
  recipe("ids", ["generate"], (events) => checkUniqueIds(events)),
  recipe("increasing-ids", ["generate"], (events) => checkUniqueIds(events, { increasing: true })),
];

function recipe(
  name: string,
  functions: readonly string[],
  check: Check,
  forms: CallForms = {},
): NamedRecipe {
  return { name, functions, forms, check, covers: (f) => functions.includes(f) };
}
