// zabcheck explore zab --variant ./longest-log.ts
import type { ZabVariant } from "zabcheck/model/zab";

export default {
  summary: "a new leader picks the longest log, whichever epoch it is from",
  rules: {
    isMoreRecent: (one, other) => one.log.length > other.log.length,
  },
} satisfies ZabVariant;
