export { checkRestores } from "./check.ts";
export { planRestores } from "./plan.ts";
