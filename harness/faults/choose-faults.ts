import type { Cluster, Support } from "../../clusters/index.ts";
import { InputError } from "../../model/index.ts";
import { lookUpByName } from "../terminal/named.ts";
import { type ClientFault, clientFaults } from "./client-faults.ts";
import { failpointFamily } from "./families/failpoints.ts";
import { targetedFamilies } from "./families/targeted.ts";
import { type Family, kindsOf } from "./families/fault-family.ts";
import { allFamilies, families } from "./families/index.ts";

/** The meaning of a list in the form of `--faults`. */
export interface ChosenFaults {
  readonly families: readonly Family[];
  /** They apply only to programs. */
  readonly clientFaults: readonly ClientFault[];
  /** True if the families were not chosen by name, so those that do not work here may be left out. */
  readonly isOpen: boolean;
}

/**
 * Every release has open defects that these faults provoke. Those could hide other findings, so these faults
 * form a group that can be run separately.
 */
const breaksDisks = ({ name }: Family): boolean => ["disk-full", "disk-error", "corrupt-log"].includes(name);

/** Words that stand for several families. */
const groups: ReadonlyMap<string, readonly Family[]> = new Map<string, readonly Family[]>([
  ["all", families],
  ["disks", families.filter(breaksDisks)],
  ["all-but-disk", families.filter((family) => !breaksDisks(family))],
  ["targeted", targetedFamilies],
  // A search chooses its own faults, so it needs no family.
  ["systematic", []],
  ["none", []],
]);

/**
 * Reads "kill,pause", or a word for a group, such as "all". Throws InputError for an unknown name, and for a
 * group within a list.
 */
export function chooseFaults(list: string): ChosenFaults {
  const names = new Set(list.split(",").map((name) => name.trim()));
  // Faults of clients are not families. They are taken out first, so they may stand beside a group.
  // A plain "all" includes all of them.
  const ofClients = clientFaults.filter((name) => list === "all" || names.has(name));
  for (const name of ofClients) names.delete(name);
  if (names.has(failpointFamily.name) && list !== failpointFamily.name)
    throw new InputError("failpoints cannot be part of a list", "use --faults failpoints alone");

  const group = [...groups.keys()].find((name) => names.has(name));
  if (group === undefined)
    return {
      families: [...names].map((name) => lookUpByName("fault", name, allFamilies)),
      clientFaults: ofClients,
      isOpen: false,
    };

  // "systematic" is stricter than the other groups: not even a fault of clients may stand beside it.
  if (names.size > 1 || (group === "systematic" && list !== group))
    throw new InputError(
      `the faults '${group}' cannot be part of a list`,
      `use ${group} alone, or name single faults`,
    );
  const ofGroup = groups.get(group)!;
  // An empty group, such as "none", has no family that could be left out.
  return { families: ofGroup, clientFaults: ofClients, isOpen: ofGroup.length > 0 };
}

/** A family, and whether an ensemble supports it. */
export interface FamilySupport {
  readonly family: Family;
  readonly support: Support;
}

/**
 * Determines which families an ensemble supports. A family that makes no sense for its number of servers is
 * not supported.
 */
export async function tryFamilies(
  cluster: Cluster,
  chosenFamilies: readonly Family[],
): Promise<readonly FamilySupport[]> {
  const voters = cluster.voters.length;
  const observers = cluster.servers.length - voters;
  return await Promise.all(
    chosenFamilies.map(async (family): Promise<FamilySupport> => {
      const supports = await Promise.all(kindsOf(family).map((kind) => cluster.supports(kind)));
      // A family needs every kind of fault that it uses, so the first unsupported kind decides.
      const support = supports.find(({ supported }) => !supported) ?? supports[0]!;
      if (!support.supported || family.plans(voters, observers) !== undefined) return { family, support };
      const reason = `it makes no sense for ${voters} ${voters === 1 ? "server" : "servers"}`;
      return { family, support: { supported: false, reason } };
    }),
  );
}
