export type { ClientResponse } from "./context.ts";
export { translate, type TranslatedSchedule } from "./translation.ts";
