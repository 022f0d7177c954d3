import { test } from "vitest";
import { sampled } from "../../../model/testing/index.ts";
import { follow, guides } from "./sessions.ts";

test.each(sampled(guides, (path) => path === "docs/guides/ensemble.md"))(
  "the commands in %s print what it shows",
  { timeout: 600_000 },
  (path) => follow(path, "usual"),
);
