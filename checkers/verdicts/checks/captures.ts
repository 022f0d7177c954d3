export const captureChecks = {
  "no-rollback": {
    meaning: "A new epoch continues where the one before it ended.",
    source: "consistency",
    evidence: "a capture",
    cover: "sequential znodes of one parent in two epochs",
  },
  "resumed-sessions": {
    meaning: "A server accepts a client only if it has all that the client has seen.",
    source: "guide",
    evidence: "a capture with handshakes",
    cover: "a response on a resumed session",
  },
  handshakes: {
    meaning: "No server that serves stays behind what a client has seen.",
    source: "guide",
    evidence: "a capture with handshakes",
    cover: "a handshake without a reply",
  },
  "writes-across-servers": {
    meaning: "A write follows everything that any server had answered before it began.",
    source: "paper",
    evidence: "several captures, and `--clock-error`",
    cover: "a write that surely follows a response",
  },
} as const;
