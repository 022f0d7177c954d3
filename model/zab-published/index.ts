export { publishedZab } from "./zab.ts";
