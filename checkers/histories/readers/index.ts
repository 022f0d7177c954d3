export { formats, tornWarnings, type Format } from "./history-reader.ts";
export {
  headerOfWholeHistory,
  readEdnValue,
  readHistory,
  readTable,
  textBytesOf,
  type FileHistory,
  type FileTable,
} from "./read-file.ts";
export { chunksOf, isCaptureFile, unpackedChunksOf } from "./file-chunks.ts";
export { endPipes, isPipe } from "./pipes.ts";
