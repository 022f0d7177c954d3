// The lease of lease.ts, but a follower keeps its grant only in memory.
import { lease } from "./lease.ts";

export default { ...lease(true), summary: "a follower that restarts forgets the lease that it has granted" };
