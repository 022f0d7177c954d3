import type { Shell } from "../engine/shell.ts";

/**
 * Keeps the processor busy until it has used a quarter of a second of processor time, or three seconds have
 * passed. This Perl program then prints the share of a processor that it got.
 */
const measureProcessor = `sub now { open(my $f, "<", "/proc/uptime"); (split / /, <$f>)[0] }
  my ($from, $used) = (now(), 0);
  while ($used < 0.25 && now() - $from < 3) { my $i; $i++ for 1..10000; my @t = times; $used = $t[0] + $t[1] }
  print $used / (now() - $from + 0.01)`;

/** What the Engine's machine gives a process beside a server. It shows whether the machine hinders the server. */
export class MachineProbes {
  readonly #side: () => Shell;

  constructor(side: () => Shell) {
    this.#side = side;
  }

  /** The share of a processor that a busy process gets; 1 if it cannot be measured. */
  async processorShare(): Promise<number> {
    const { code, output } = await this.#side().run(`perl -e '${measureProcessor}'`);
    return code === 0 ? Number(output) : 1;
  }

  /** Writes to the Engine's own disk, where the server's files are. Returns the reason if that fails. */
  async tryDisk(): Promise<string | undefined> {
    const file = "/logs/.zabcheck-trial";
    const { code, output } = await this.#side().run(`echo written >${file} && sync ${file} && rm ${file}`);
    return code === 0 ? undefined : output.replaceAll(/\s+/g, " ").trim();
  }
}
