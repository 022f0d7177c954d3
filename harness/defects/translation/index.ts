export { translate } from "./translation.ts";
export { scheduleNear } from "./performable.ts";
