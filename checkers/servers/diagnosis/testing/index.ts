export { predictStart } from "../start.ts";
export { diagnosed, dies, fails, role } from "./diagnosed.ts";
