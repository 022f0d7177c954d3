export { CaptureReader, type CapturedEvent, type SeenBytes } from "./capture-reader.ts";
export { Dialogue, Recording } from "./dialogue.ts";
export { type Disguise, disguisedPath, newDisguise } from "./disguise.ts";
