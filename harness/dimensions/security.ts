import type { Dimension } from "./dimension.ts";

/** Encryption, authentication and the admin server. */
export const securityDimensions: readonly Dimension[] = [];
