export { formats, type Format, type ParsedHistory } from "./history-reader.ts";
export {
  chunksOf,
  isWholeHistory,
  readEdnValue,
  readHistory,
  textBytesOf,
  type FileHistory,
} from "./read-file.ts";
