import type { FaultEntry } from "./effect.ts";

/** Only externally managed ensembles need the user's own command. */
export const command: FaultEntry = {
  how: "",
  mechanisms: [],
  whyUnsupported: () => "your command is for an ensemble of your own (--connect)",
};
