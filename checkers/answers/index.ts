export { checkAnswers, type AnswersInput } from "./check.ts";

export type { ForeignClients } from "./foreign-clients.ts";
