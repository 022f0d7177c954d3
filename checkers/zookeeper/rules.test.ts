import { join } from "node:path";
import { judgeByOption } from "./testing/scripts/judges.ts";
import { testRules } from "./testing/scripts/test-rules.ts";

testRules(join(import.meta.dirname, "testing/rules"), judgeByOption);
