import { existsSync } from "node:fs";
import { basename, resolve } from "node:path";
import { checkoutOf, commitBeforeChange, commitOf, sourcesOfCommit } from "../../../clusters/index.ts";
import { InputError, namesRelease } from "../../../model/index.ts";
import type { RunSpec } from "../spec.ts";

/** A baseline that is no stock release. */
export interface BaselineBuild {
  /** "commit 2af572864a", or the name of its file. */
  readonly name: string;
  readonly distribution: string;
}

/**
 * The build or the revision of `--baseline`. For a checkout, the default is the commit before the change. Undefined
 * if the baseline is a stock release. Throws InputError.
 */
export async function baselineBuildOf({
  baseline,
  distribution,
}: Pick<RunSpec, "baseline" | "distribution">): Promise<BaselineBuild | undefined> {
  if (baseline !== undefined && namesRelease(baseline)) return undefined;
  const checkout = distribution === undefined ? undefined : checkoutOf(distribution);
  const commit =
    checkout && (baseline === undefined ? commitBeforeChange(checkout) : commitOf(checkout, baseline));
  if (commit !== undefined)
    return { name: `commit ${commit.slice(0, 10)}`, distribution: await sourcesOfCommit(checkout!, commit) };
  if (baseline === undefined) return undefined;
  if (existsSync(baseline)) return { name: basename(resolve(baseline)), distribution: baseline };
  throw new InputError(
    `--baseline: '${baseline}' is no release, no build, and no revision of a checkout`,
    "expected a release such as 3.9.6, a path, or a Git revision of the checkout in --distribution",
  );
}
