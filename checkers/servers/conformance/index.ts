export { checkConformance } from "./check.ts";
export { checkMessages, type RecordedMessages } from "./recorded.ts";
export type { RecordedDiskEvent } from "./synced-acks.ts";
export { messagesAround } from "./deviation.ts";
