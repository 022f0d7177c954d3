import { join } from "node:path";
import { testRules } from "../zookeeper/testing/scripts/test-rules.ts";
import { checkByLog } from "./testing/check-by-log.ts";

testRules(join(import.meta.dirname, "testing/rules"), checkByLog);
