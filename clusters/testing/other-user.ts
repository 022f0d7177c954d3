/** The words before a command that runs as this user, who need not exist. It needs root or sudo, as the gate does. */
export function asUser(uid: number): readonly [string, ...string[]] {
  const change = ["setpriv", `--reuid=${uid}`, `--regid=${uid}`, "--clear-groups"] as const;
  return process.geteuid!() === 0 ? change : ["sudo", "-n", "--preserve-env", ...change];
}

/** Not the user of `.ci/as-stranger`. */
export const stranger = 54_322;
