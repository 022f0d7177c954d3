export {
  consumerDecisions,
  elementOf,
  type ConsumerCommand,
  type ConsumerState,
  type Delivery,
} from "./decisions.ts";
export { queueModel } from "./model.ts";
export * as queueMistakes from "./mistakes.ts";
