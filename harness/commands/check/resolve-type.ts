import type { FileHistory, NamedCheck, Verdict } from "../../../checkers/index.ts";
import { InputError } from "../../../model/errors.ts";
import type { Event } from "../../../model/index.ts";
import { hintOfNames, isModule } from "../../io/terminal/names.ts";
import { loadWorkload, workloadNames } from "../../workloads/index.ts";
import { historyTypes } from "./history-types.ts";

/*
 * Finds out what the name in `--as` stands for. Checkers and specifications are imported only when the lookup
 * reaches them, so that the command starts fast.
 */

/** Checks the properties of a workload, of a recipe, or of ZooKeeper itself. */
export interface PropertyChecker extends Pick<NamedCheck, "covers"> {
  check(
    events: readonly Event[],
    history: Pick<FileHistory, "isExcerpt">,
  ): readonly Verdict[] | Promise<readonly Verdict[]>;
}

/** An object needs no checker of its own, because it has a sequential specification. */
type ResolvedType =
  | { readonly kind: "object" }
  | { readonly kind: "properties"; readonly checker: PropertyChecker };

/**
 * Throws InputError for an unknown name. A name can have two meanings: "register" is a workload and an
 * object, and "lock" is a workload and a recipe. The events then decide. The name means the workload if they
 * come from a run, and the object or the recipe otherwise.
 */
export async function resolveType(name: string, events: readonly Event[]): Promise<ResolvedType> {
  if (name === "election") return workloadType("leader-election", events);

  const isWorkload = workloadNames.includes(name);
  if (isWorkload && events.some(isEventOfRun)) return workloadType(name, events);
  const type = await findObjectOrRecipe(name);
  if (type !== undefined) return type;
  if (isWorkload || isModule(name)) return workloadType(name, events);

  const names = [...new Set([...historyTypes.map((each) => each.name), ...workloadNames])];
  throw new InputError(`unknown type '${name}' for --as`, hintOfNames(name, names));
}

/** The operations of ZooKeeper's clients. */
const zookeeperOperations: ReadonlySet<string> = new Set([
  "create",
  "delete",
  "setData",
  "multi",
  "getData",
  "exists",
  "getChildren",
  "connect",
  "sync+getData",
  "sync+exists",
  "sync+getChildren",
]);

/** The clients of a run either send requests to ZooKeeper, or are programs. */
function isEventOfRun({ f }: Event): boolean {
  return zookeeperOperations.has(f) || f === "program";
}

/** The checks of recipes include "zookeeper", whose other name is "znodes". */
async function findObjectOrRecipe(name: string): Promise<ResolvedType | undefined> {
  const { namedSpecifications } = await import("../../../model/sequential/data-types/index.ts");
  if (namedSpecifications.some((specification) => specification.name === name)) return { kind: "object" };

  const { namedChecks } = await import("../../../checkers/index.ts");
  const checkName = name === "znodes" ? "zookeeper" : name;
  const checker = namedChecks.find((check) => check.name === checkName);
  return checker && { kind: "properties", checker };
}

/** A workload's history gets those checks of a run that need nothing but the events. */
async function workloadType(name: string, allEvents: readonly Event[]): Promise<ResolvedType> {
  const { findCheckers } = await import("../../workloads/checks.ts");
  const { checksFor } = await import("../../run/analysis/check-table.ts");
  const { evidenceInHistory } = await import("../../run/analysis/evidence.ts");
  const { checksRequest } = await import("../../../checkers/index.ts");

  const workload = await loadWorkload(name);
  const { functions } = findCheckers(workload, allEvents);
  const checker: PropertyChecker = {
    covers: (f) => checksRequest(f) || functions.includes(f),
    async check(events) {
      // A check returns one verdict or a list of them.
      const results: (Verdict | readonly Verdict[])[] = [];
      for (const check of checksFor(evidenceInHistory(events, workload)))
        results.push(await check.run(events));
      return results.flat();
    },
  };
  return { kind: "properties", checker };
}
