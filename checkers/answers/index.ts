export { checkAnswers, type AnswersInput } from "./check.ts";
