import { redirection } from "../../interposer/redirection.ts";
import type { FaultEntry } from "./effect.ts";
import { followFaults } from "./message-rules.ts";
import { probeTable } from "./packets.ts";

/** The interposer beside the receiver holds messages of certain types. */
export const hold: FaultEntry = {
  how: "a sidecar proxy relays each server's messages, and holds back single ones",
  // If zabcheck dies, the interposer lets everything pass.
  mechanisms: [],
  needs: "messages",
  probe: (environment) => probeTable(environment, redirection),
  inject: followFaults,
  revert: followFaults,
};
