export { translate, type Translation } from "./translation.ts";
export { scheduleNear } from "./performable.ts";
