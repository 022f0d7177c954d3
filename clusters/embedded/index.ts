export { EmbeddedCluster } from "./embedded-cluster.ts";
export { serverVariants, type ServerVariant, type EmbeddedOptions, type Timing } from "./options.ts";
