import type { Dimension } from "./dimension.ts";
import { addressDimensions } from "./addresses.ts";
import { edgeDimensions } from "./edges.ts";
import { ensembleDimensions } from "./ensemble.ts";
import { loadDimensions } from "./load.ts";
import { securityDimensions } from "./security.ts";
import { settingDimensions } from "./settings.ts";

/** Every dimension, in the order in which they are drawn. To add one, add a row to one of these lists. */
export const dimensions: readonly Dimension[] = [
  ...ensembleDimensions,
  ...settingDimensions,
  ...securityDimensions,
  ...addressDimensions,
  ...edgeDimensions,
  ...loadDimensions,
];
