/* `npm run situations`: explores the model of peers, after a change of its moves or its situations. */
import { writeFileSync } from "node:fs";
import { findSituations, situationsFile } from "./situations.ts";

writeFileSync(situationsFile, await findSituations((count) => process.stderr.write(`${count} situations\r`)));
