/** The rules that the servers' disks, messages and logs can break, one row for each. */
export const serverKinds = {} as const;

export type ServerFindingKind = keyof typeof serverKinds;
