export { EmbeddedCluster } from "./embedded-cluster.ts";
export {
  defaultTiming,
  serverVariants,
  type ServerVariant,
  type EmbeddedOptions,
  type Timing,
} from "./options.ts";
