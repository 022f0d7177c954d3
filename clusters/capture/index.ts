export { CaptureReader, type CapturedHistory } from "./capture-reader.ts";
