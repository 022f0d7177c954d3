export { electionStoryboard, isAboutElection } from "./election-storyboard.ts";
export { isWaiting } from "./sentences.ts";
export type { Storyboard } from "./storyboard.ts";
