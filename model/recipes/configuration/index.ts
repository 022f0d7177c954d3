export {
  readerDecisions,
  writerDecisions,
  type ConfigurationVariant,
  type ReaderState,
  type WriterState,
} from "./decisions.ts";
export { configurationModel } from "./model.ts";
