export { dockerForTests } from "./docker.ts";
