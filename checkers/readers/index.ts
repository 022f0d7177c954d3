export { formats, type Format, type ParsedHistory } from "./history-reader.ts";
export {
  chunksOf,
  isCaptureFile,
  isWholeHistory,
  readEdnValue,
  readHistory,
  textBytesOf,
  unpackedChunksOf,
  type FileHistory,
} from "./read-file.ts";
export { endPipes, isPipe } from "./pipes.ts";
