export { legalSteps, randomMoves } from "./random-scripts.ts";
export { historyFrom, parseRules } from "./rule-tables.ts";
export { ScriptedHistory } from "./scripted-history.ts";
export { simulatedHistory, stepChoices } from "../simulated-history.ts";
