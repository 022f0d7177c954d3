export {
  consumerDecisions,
  elementOf,
  type ConsumerCommand,
  type ConsumerState,
  type Delivery,
  type QueueVariant,
} from "./decisions.ts";
export { queueModel } from "./model.ts";
