export { readPageFiles, type PageFiles } from "./page-files.ts";
export { servePage, type PageServer } from "./server.ts";
export { StoreReader } from "./store-reader.ts";
export { inlineEntry } from "./one-file.ts";
export { writeSite } from "./static-site.ts";
export { renderHistory, renderRun } from "./reports.ts";

export { hrefOfEntry } from "../page/common/data.ts";
