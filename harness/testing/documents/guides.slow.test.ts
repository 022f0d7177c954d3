import { test } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import { follow, guides } from "./sessions.ts";

test.each(guides.filter((path) => sized(path === "docs/guides/ensemble.md", true)))(
  "the commands in %s print what it shows",
  { timeout: 600_000 },
  (path) => follow(path, "usual"),
);
