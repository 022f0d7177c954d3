/** `zabcheck/model/zab`: write a variant of ZAB. The package has the sources in model/zab/protocol. */

export { after, type ZabVariant } from "./variant.ts";
export { disabled } from "../specification/returned.ts";
export { setOf } from "../specification/value.ts";
export type { Server } from "../specification/identity.ts";
export type { Variant, Variants } from "../specification/index.ts";

// All that ZAB's own steps use, so that a variant can copy any of them.
export { steps, type Steps } from "./protocol/steps.ts";
export { isMoreRecent, type Rules } from "./protocol/rules.ts";
export { deliveredBy, type Outcome, type ToFollower, type ToLeader, type Zab } from "./protocol/state.ts";
export {
  commonLength,
  emptyLog,
  isLater,
  isSameZxid,
  lastZxid,
  type Log,
  type Transaction,
  type ZabZxid,
} from "./protocol/log.ts";
export { disconnect, followersAt, leave, receive, reply, send } from "./protocol/network.ts";
export { candidateOf } from "./protocol/discovery.ts";
export { sendHistory } from "./protocol/synchronization.ts";
export { deliverUpTo } from "./protocol/broadcast.ts";
export { offeredLog } from "./protocol/failures.ts";

// Operations of clients.
export { isInSync, localRead } from "./clients.ts";
export { linearizable } from "./client-guarantees.ts";
export { beginRead, endRead, endWrite, isReading } from "./added-operations.ts";
