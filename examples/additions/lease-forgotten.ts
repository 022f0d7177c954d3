// The lease of lease.ts, but a follower keeps its grant only in memory.
import { after, type Zab, type ZabVariant } from "zabcheck/model/zab";
import right, { type Lease } from "./lease.ts";

export default {
  ...right,
  summary: "a follower that restarts forgets the lease that it has granted",
  steps: after<"Crash", Zab & Lease>("Crash", (zab, _, server) => {
    zab.grantee[server] = null;
  }),
} satisfies ZabVariant<Lease>;
