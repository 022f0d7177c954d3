export { type ChangedMethod, type CodeChanges, type MethodId, changesBetween } from "./changes.ts";
export { changesUnder, footprintOf } from "./footprint.ts";
export { type Instruction, type JavaClass, type Method, parseJavap, referenceOf } from "./javap.ts";
export { javaNeededBy } from "./java-version.ts";
