import { test } from "vitest";
import { follow, guides } from "./testing/sessions.ts";

test.each(guides)("the commands in %s print what it shows", { timeout: 600_000 }, (path) =>
  follow(path, "usual"),
);
