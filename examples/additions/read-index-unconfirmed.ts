// The read index of read-index.ts, but one answer confirms the leader. That may be its own.
import { readIndex } from "./read-index.ts";

export default { ...readIndex(() => 1), summary: "a leader confirms a read index with one answer" };
