export { ServedCluster } from "./served-ensemble.ts";
