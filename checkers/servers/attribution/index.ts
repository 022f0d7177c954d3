export { attribute } from "./attribute.ts";
export type { CauseEvidence } from "./facts.ts";
export { eventsForAttribution } from "./excerpt.ts";
