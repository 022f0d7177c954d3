import type { Declaration } from "../conclude.ts";
import { GuaranteeCheck } from "../guarantee-check.ts";
import { captureChecks } from "./captures.ts";
import { linearizabilityChecks } from "./linearizability.ts";
import { recipeChecks } from "./recipes.ts";
import type { CheckRow } from "./row.ts";
import { runChecks } from "./runs.ts";
import { serverChecks } from "./servers.ts";
import { zookeeperChecks } from "./zookeeper.ts";

export { type CheckRow, sources } from "./row.ts";

/** The name of a built-in check. */
export type CheckName =
  | keyof typeof zookeeperChecks
  | keyof typeof linearizabilityChecks
  | keyof typeof recipeChecks
  | keyof typeof captureChecks
  | keyof typeof serverChecks
  | keyof typeof runChecks;

/** The built-in checks, by their heading in the reference. */
export const checkGroups: { readonly [heading: string]: { readonly [name: string]: CheckRow } } = {
  "ZooKeeper's guarantees": zookeeperChecks,
  Linearizability: linearizabilityChecks,
  "Recipes and workloads": recipeChecks,
  Captures: captureChecks,
  "Messages, disks and logs": serverChecks,
  "The test itself": runChecks,
};

export const checkRows: ReadonlyMap<string, CheckRow> = new Map(
  Object.values(checkGroups).flatMap((rows) => Object.entries(rows)),
);

/** What a check's report begins with. */
export function declared(name: CheckName): Required<Declaration> {
  const { meaning, cover } = checkRows.get(name)!;
  return { name, meaning, cover };
}

/** Begins to collect the cases of a built-in check. */
export function beginCheck(name: CheckName): GuaranteeCheck {
  const { meaning, cover } = declared(name);
  return new GuaranteeCheck(name, meaning, cover);
}
