export { disksOf, emptyEnsemble } from "./stock-servers.ts";
