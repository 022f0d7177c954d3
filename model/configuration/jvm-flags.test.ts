import { expect, test } from "vitest";
import { flagFileNames, jvmFlagsIn } from "./jvm-flags.ts";

test.for<readonly [string, string, string | undefined]>([
  ["SERVER_JVMFLAGS=-Da=1", "", "1"],
  ["SERVER_JVMFLAGS=-Da=1", "SERVER_JVMFLAGS=-Db=2", undefined],
  ["SERVER_JVMFLAGS=-Da=1", 'export SERVER_JVMFLAGS="$SERVER_JVMFLAGS -Da=2" # -Da=3', "2"],
  ["JVMFLAGS=-Da=1", "SERVER_JVMFLAGS=-Da=2", "1"],
  ["A=1; B='-Da='$A", 'JVMFLAGS+=" ${B}0"', "10"],
  ['JVMFLAGS="-Db=1 \\\n -Da=${A:-2} $MORE"', "", "2"],
  ["JVMFLAGS='-Da=$A'", "", "$A"],
  ['JVMFLAGS="-Db=$(echo "x y") -Da=x#y"', "", "x#y"],
  ['JVMFLAGS="-Da=true"\r\n', "", "true\r"],
  ["JVMFLAGS=-Da=1", "unset JVMFLAGS", undefined],
  ["JVMFLAGS=-Da=1 -Db=2", "", undefined],
  ["CLIENT_JVMFLAGS=-Da=1\n#JVMFLAGS=-Da=1", "", undefined],
  ["JAVA_TOOL_OPTIONS=-Da=1", "", undefined],
  ["JAVA_TOOL_OPTIONS=-Da=1", "export JAVA_TOOL_OPTIONS", "1"],
  ['JVMFLAGS=-Da=1\nJVMFLAGS="-Da=2\n', "", "1"],
  ['JVMFLAGS=-Da=1\nif [ -n "$B" ]; then JVMFLAGS="$JVMFLAGS -Db=2"; fi', "", "1"],
  ['if [ -n "$B" ]; then\n  JVMFLAGS=-Da=1\nfi', "", undefined],
  ["case $B in\n  x) JVMFLAGS=-Db=1 ;;\nesac\nJVMFLAGS=-Da=1", "", "1"],
])("after %j and %j, the property a is %j", ([first, second, expected]) => {
  const files = flagFileNames.map((name, at) => ({ name, text: at === 0 ? first : second }));
  expect(jvmFlagsIn(files).properties.get("a")?.value).toBe(expected);
});
