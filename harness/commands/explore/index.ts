export { commandFor } from "./flags.ts";
export { loadModel, withVariantFile } from "./load-model.ts";
