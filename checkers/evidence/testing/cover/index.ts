export { type CoverCases, type Trial, each, only } from "./cover-case.ts";
export { recipeCases } from "./recipes.ts";
export { serverCases } from "./servers.ts";
export { scripted, zookeeperCases } from "./zookeeper.ts";
