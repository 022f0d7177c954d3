export { exploreNaively } from "../exploration/testing/slow-twin.ts";
