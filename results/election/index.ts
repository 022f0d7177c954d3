export { electionStoryboard, isAboutElection } from "./election-storyboard.ts";
export type { Storyboard } from "./storyboard.ts";
