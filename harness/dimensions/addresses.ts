import type { Dimension } from "./dimension.ts";

/** How servers find each other, and which of them make a quorum. */
export const addressDimensions: readonly Dimension[] = [];
