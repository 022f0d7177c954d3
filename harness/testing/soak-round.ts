import { beforeEach } from "vitest";

// A test that has begun may finish. Killing it would leave its servers behind.
const endMs = Number(process.env["ZABCHECK_SOAK_END"] ?? Infinity);
beforeEach(({ skip }) => skip(Date.now() > endMs, "the round is over"));
