export * from "./acl.ts";
export * from "./codes.ts";
export * from "./counters.ts";
export * from "./digest.ts";
export * from "./operations.ts";
export * from "./paths.ts";
export * from "./prepare.ts";
export * from "./server-version.ts";
export * from "./server.ts";
export * from "./transactions.ts";
export * from "./tree.ts";
export * from "./watches.ts";
export * from "./znode.ts";
export {
  checkError,
  checkReport,
  checkResponse,
  checkedOperation,
  isSynced,
  operationNamed,
} from "./history-fields.ts";
export type { FieldKind } from "./field-kinds.ts";
export * from "./history-tables.ts";
export * from "./normalize-event.ts";
export * from "./spellings.ts";
export * from "./error-spellings.ts";
export * from "./history-form.ts";

export * from "./backlog.ts";
export * from "./initial-znodes.ts";
export * from "./server-facts.ts";
export * from "./service-facts.ts";
export * from "./server-traits.ts";
export { ownerOf } from "./new-node.ts";
export type { PreparedNode } from "./outstanding-changes.ts";
export { shownIdentities } from "./queries.ts";
export { isErrorOfTree, outcomeOfFailure } from "./failures.ts";
