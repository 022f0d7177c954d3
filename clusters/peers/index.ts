export { type PeersBuild, prepareBuild } from "./build.ts";
export { Host } from "./host.ts";
export { type Continuation, type Played, play, predict } from "./play.ts";
export {
  firstDifference,
  historyOf,
  messagesOf,
  storyOf,
  synchronizationsOf,
  transcriptOf,
} from "./record.ts";
export { switchable } from "./rules.ts";
export { overriddenAmongPeers } from "./settings.ts";
