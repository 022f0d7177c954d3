export { chooseBaseline, onBaseline, releaseOfRun } from "./baseline.ts";
export {
  type Blame,
  type Failure,
  type Presence,
  type Try,
  blameOf,
  cleanRunsMin,
  compare,
  presenceAfter,
  repeat,
} from "./repeat.ts";
