export { type StoredFormatName, formatVersions } from "./table.ts";
export { type StoredSchema, readStored } from "./read-stored.ts";
