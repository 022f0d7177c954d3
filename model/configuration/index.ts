export { flagFileNames, jvmFlagsIn } from "./jvm-flags.ts";
export { type ConfigProblem, type SettingsFile, type TextFile, settingsFileOf } from "./setting.ts";
export { problemAtStart, systemPropertiesOf } from "./start-rules.ts";
export { decodeInteger, isTrue } from "./values.ts";
