export { causesOf, failuresOf, goneSince, nightBefore } from "./failures.ts";
export * from "./journal.ts";
export * from "./night-directory.ts";
export * from "./summary.ts";
export { countsOf, endingSentence, headline, headlineSoFar } from "./summary-words.ts";
