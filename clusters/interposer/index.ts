export { readMessageRecord } from "./record.ts";
