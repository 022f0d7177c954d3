export { withIncidents } from "./grouping.ts";
export { type Incident, type IncidentEvidence, incidentsOf, isOnlyAbout } from "./incident.ts";
export { subjectOf } from "./subject.ts";
export { isSymptom, symptomsOf } from "./symptoms.ts";
export { withTimes } from "./times.ts";
export {
  describeGuess,
  describeIncident,
  describeSighting,
  isAboutNodes,
  isBareVerdict,
  placeOf,
} from "./words.ts";
