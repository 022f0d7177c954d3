import type { HistorySource, NamedRecipe } from "../../../checkers/index.ts";
import { InputError } from "../../../model/errors.ts";
import type { EventTable } from "../../../model/index.ts";
import { operationNamed, sessionsProcess } from "../../../model/sequential/znodes/index.ts";
import { hintOfNames } from "../../io/terminal/names.ts";
import { isModule } from "../../../model/command-words.ts";
import { builtInNames, loadWorkload, workloadNames } from "../../workloads/index.ts";
import type { Workload } from "../../workloads/workload.ts";
import { historyTypes } from "./history-types.ts";

/*
 * Finds out what a history is about. Checkers and specifications are imported only when the lookup reaches
 * them, so that the command starts fast.
 */

/** What a name in `--as` or in a header stands for. An object has a sequential specification. */
export type ResolvedType = { readonly name: string } & (
  | { readonly kind: "object" | "zookeeper" }
  | { readonly kind: "recipe"; readonly recipe: NamedRecipe }
  | { readonly kind: "workload"; readonly workload: Workload }
);

export function isZookeeperType(name: string | undefined): boolean {
  return name === "zookeeper" || name === "znodes";
}

const zookeeper: ResolvedType = { name: "zookeeper", kind: "zookeeper" };

/** The type that a history has without `--as`, and the one that `--as` adds. At least one is present. */
export interface ResolvedTypes {
  readonly own?: ResolvedType | undefined;
  readonly added?: ResolvedType | undefined;
}

/**
 * `--as` takes no check from a history of ZooKeeper. For any other history, it replaces the type in the
 * header, because the same operations cannot be those of two types. Without it, `namesItsType` must be true. Throws InputError if the type is
 * unknown, or if only the file names code to execute.
 */
export async function resolveTypes(
  { file, history, ownType }: { file: string; history: HistorySource; ownType: string | undefined },
  as: string | undefined,
): Promise<ResolvedTypes> {
  if (as === undefined) return { own: await resolveType(ownNameOf(file, ownType), history) };
  const added = await resolveType(as, history);
  if (ownType === undefined || isModule(ownType))
    return { added, own: added.kind !== "zookeeper" && hasZookeeperForm(history) ? zookeeper : undefined };

  const isOfZookeeper = isZookeeperType(ownType) ? hasZookeeperForm(history) : isWorkload(ownType, history);
  if (!isOfZookeeper) return { added };
  const own = await resolveType(ownType, history);
  return own.name === added.name ? { own } : { own, added };
}

/** False if only the operations can tell what the history is about. */
export function namesItsType({
  history,
  ownType,
}: {
  history: HistorySource;
  ownType: string | undefined;
}): boolean {
  return ownType !== undefined || hasEventOfZookeeper(history.table);
}

function ownNameOf(file: string, name: string = "zookeeper"): string {
  if (isModule(name))
    throw new InputError(
      `${file}: checking it would execute the module ${name}`,
      "if you trust that code, give it with --as",
    );
  return name;
}

/** Other types share the names of operations, but have no zxids or sessions. */
function hasEventOfZookeeper(table: EventTable): boolean {
  return table.some((position) => {
    if (table.processAt(position) === sessionsProcess) return table.functionAt(position) === "connect";
    if (!table.mayHaveEvidenceAt(position)) return false;
    const { f, zxid } = table.at(position);
    return zxid !== undefined && operationNamed(f) !== undefined;
  });
}

/** True if `check` without `--as` could apply ZooKeeper's guarantees. */
function hasZookeeperForm(history: HistorySource): boolean {
  if (!history.isInMemory) return true;
  try {
    return hasEventOfZookeeper(history.table) && history.calls.unknown === undefined;
  } catch (error) {
    if (error instanceof InputError) return false;
    throw error;
  }
}

async function resolveType(name: string, history: HistorySource): Promise<ResolvedType> {
  if (isZookeeperType(name)) return zookeeper;
  if (name === "election") return workloadType("leader-election");
  if (isWorkload(name, history)) return workloadType(name);

  const { namedSpecifications } = await import("../../../model/sequential/data-types/index.ts");
  if (namedSpecifications.some((specification) => specification.name === name))
    return { name, kind: "object" };
  const { namedChecks } = await import("../../../checkers/histories/recipes/index.ts");
  const recipe = namedChecks.find((check) => check.name === name);
  if (recipe !== undefined) return { name, kind: "recipe", recipe };
  if (workloadNames.includes(name) || isModule(name)) return workloadType(name);

  const names = [...new Set([...historyTypes.map((each) => each.name), ...workloadNames])];
  throw new InputError(`unknown type '${name}' for --as`, hintOfNames(name, names));
}

async function workloadType(name: string): Promise<ResolvedType> {
  return { name, kind: "workload", workload: await loadWorkload(name) };
}

/**
 * A name can have two meanings: "register" is a workload and an object, and "lock" is a workload and a
 * recipe. It means the workload if the events come from a run.
 */
function isWorkload(name: string, history: HistorySource): boolean {
  if (name === "app") return true;
  return (
    builtInNames.includes(name) && (!history.isInMemory || history.table.functions.some(isFunctionOfRun))
  );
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
function isFunctionOfRun(f: string): boolean {
  return zookeeperOperations.has(f) || f === "program";
}
