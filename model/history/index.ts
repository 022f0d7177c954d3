export * from "./builder.ts";
export * from "./decode.ts";
export * from "./encode.ts";
export { Names, resized, roomAfter } from "./columns.ts";
export { EventTable, type EventTableData } from "./event-table.ts";
export * from "./events.ts";
export * from "./long-integers.ts";
export { MapReader } from "./map-reader.ts";
export * from "./nesting.ts";
export * from "./operation-index.ts";
export * from "./operations.ts";
export * from "./processes.ts";

export * from "./fault-events.ts";
export * from "./fault-label.ts";

export * from "./captures.ts";
export { LineSplitter } from "./line-splitter.ts";
export * from "./node-events.ts";
