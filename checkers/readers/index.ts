export { detectFormat } from "./detect.ts";
export { formats, type Format, type ParsedHistory, type HistoryReader } from "./history-reader.ts";
export { EdnError, parseEdn } from "./edn.ts";
export { chunksOf, isWholeHistory, readHistory, textBytesOf, type FileHistory } from "./read-file.ts";
