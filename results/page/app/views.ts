import type { View } from "../common/view.ts";
import { Exploration } from "../exploration/index.tsx";
import { Explore } from "../explore/index.tsx";
import { NightlyRun } from "../nightly/index.tsx";
import { Run } from "../run/index.tsx";
import { Runs } from "../runs/index.tsx";

/** The views by the first segment of the address. Each kind of entry has a view with the same name. */
export const views: { readonly [name: string]: View } = {
  "": Runs,
  run: Run,
  exploration: Exploration,
  explore: Explore,
  nightly: NightlyRun,
};
