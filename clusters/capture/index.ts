export { CaptureReader, type SeenBytes } from "./capture-reader.ts";
export type { CapturedEvent } from "./held-events.ts";
export { ConnectionDecoder } from "./connection-decoder.ts";
export { type Disguise, disguisedPath, newDataDisguise, newDisguise } from "./disguise.ts";
export { ProxyLegs } from "./proxy-legs.ts";
export { Recording } from "./recording.ts";
export { type CaptureSpan, joinRotated, spanOf } from "./rotation.ts";
export { TrafficAccount } from "./traffic-account.ts";
