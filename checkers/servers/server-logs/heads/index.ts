export { guessHead, levelByWords } from "./guess.ts";
export { HeadReader, type HeadedLine, type Writer } from "./head-reader.ts";
export { hasLandmark } from "./landmarks.ts";
export type { EntryHead, LogLevel } from "./marks.ts";
export { unwrap } from "./wrappers.ts";
