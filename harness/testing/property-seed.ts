import * as fc from "fast-check";

// The gate sets a seed, so that it fails only because of a change. Without one, every run tries other cases.
const seed = process.env["ZABCHECK_TEST_SEED"];
if (seed !== undefined) fc.configureGlobal({ seed: Number(seed) });
