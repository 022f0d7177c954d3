/** How many runs showed a defect when it was last measured. The affected release comes first. */
export type TrackRecord = readonly {
  readonly release: string;
  readonly shown: number;
  readonly runs: number;
}[];

export function measuredLine(measured: TrackRecord, command: string): string {
  const seen = measured.map(({ release, shown, runs }) => `${shown} of ${runs} runs on ${release}`);
  return `    shown in ${seen.join(", ")}: ${command}`;
}
