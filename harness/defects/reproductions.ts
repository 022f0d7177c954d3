import { basename, resolve } from "node:path";
import {
  type Defect,
  InputError,
  type Reproduction,
  type ServerDefect,
  defects,
  isServerDefect,
  serverDefects,
  ownNameOf,
  shortId,
} from "../../model/index.ts";
import type { RunOptions } from "../run/spec.ts";
import { hintOfNames } from "../io/terminal/names.ts";

/* Names the reproductions in the defects' records. reproduction-runs.ts turns them into runs. */

/** One way to show a defect. */
export interface NamedReproduction {
  /** As in `zabcheck reproduce 4394-loss`. */
  readonly name: string;
  readonly defect: Defect;
  readonly reproduction: Reproduction;
}

const otherProductsDefects = defects.filter((defect) => !isServerDefect(defect));

/** All reproductions. Those of ZooKeeper's servers come first. */
export const reproductions: readonly NamedReproduction[] = [
  ...serverDefects,
  ...otherProductsDefects,
].flatMap(reproductionsOf);

function reproductionsOf(defect: Defect): readonly NamedReproduction[] {
  return (defect.reproductions ?? []).map((reproduction) => {
    const suffix = reproduction.name === undefined ? "" : `-${reproduction.name}`;
    return { name: shortId(defect.id) + suffix, defect, reproduction };
  });
}

/** Throws InputError for an unknown name, and for a defect that has no reproduction. */
export function findReproduction(name: string): NamedReproduction {
  // An issue can be followed by the name of one of its reproductions.
  const own = shortId(name).replace(/^\d+/, ownNameOf);
  const isNamed = (each: string): boolean => shortId(each).toLowerCase() === own.toLowerCase();
  const reproduction = reproductions.find((reproduction) => isNamed(reproduction.name));
  if (reproduction !== undefined) return reproduction;
  const defect = serverDefects.find(({ id }) => isNamed(id));
  const names = reproductions.map((reproduction) => reproduction.name);
  if (defect === undefined)
    throw new InputError(`unknown defect '${name}'`, hintOfNames(shortId(name), names));
  throw new InputError(
    `${defect.id} has no reproduction on real servers yet`,
    defect.explorations === undefined
      ? `there are: ${names.join(", ")}`
      : `the model shows it: zabcheck explore zookeeper --defect ${shortId(defect.id)}`,
  );
}

/** One way to show a defect of ZooKeeper's servers. */
export interface ServerReproduction extends NamedReproduction {
  readonly defect: ServerDefect;
}

/** Like `findReproduction`, and also throws InputError for a defect of another product. */
export function findServerReproduction(given: string): ServerReproduction {
  const { name, defect, reproduction } = findReproduction(given);
  if (isServerDefect(defect)) return { name, defect, reproduction };
  throw new InputError(
    `${name} is a defect of ${defect.product}, and not of a build of ZooKeeper`,
    "see: zabcheck defects",
  );
}

/** What `reproduce all` tries: the unnamed reproduction of each harmful defect, open or fixed. */
export const reproductionsForBuilds: readonly ServerReproduction[] = serverDefects
  .filter((defect) => defect.reproductions !== undefined && defect.harmless === undefined)
  .map(({ id }) => findServerReproduction(id));

/** The options of a run that describe a user's own build. */
export type OwnBuild = { readonly [option in "distribution" | "image" | "fixed"]?: string };

/** Undefined if the options name no build. */
export function nameOfBuild({
  image,
  distribution,
}: Pick<RunOptions, "image" | "distribution">): string | undefined {
  return image ?? (distribution === undefined ? undefined : basename(resolve(distribution)));
}
