export { checkResponses, type ResponsesInput } from "./check.ts";

export type { ForeignClients } from "./foreign-clients.ts";
