export {
  type Agreement,
  type CheckedReading,
  agreementOf,
  checkReadings,
  readingsToCheck,
} from "./agreement.ts";
export { fieldsOfCallsBy } from "./field-names.ts";
export { readingsOf } from "./fitting.ts";
export { type ReadHistory, readAs } from "./read-history.ts";
export { type Field, type KeySource, type OwnerSource, type Reading, type StatedReading } from "./reading.ts";
