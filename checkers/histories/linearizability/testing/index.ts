export { confirmImpossible } from "../verify.ts";
export { type CallsRow, evaluate, read, readKey, write } from "./calls.ts";
export { type Draw, draws, simulatedHistory, simulatedTypes } from "./random-histories.ts";
