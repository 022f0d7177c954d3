/**
 * For iptables-restore with --noflush, because the table also holds Docker's own DNS rules.
 *
 * `-m socket` matches only while the server listens, so that a closed port still refuses and ZooKeeper's own
 * retries work. Packets that do not match go to a port on which nothing ever listens. Otherwise a server that
 * starts listening just after the rule was evaluated would accept a connection that the interposer never
 * sees. The interposer's connections come from the server's own address, not from eth0, and pass.
 *
 * Only the port changes. REDIRECT would also replace the address, of which a server may have several.
 */
export const redirection: string = [
  "*nat",
  ...[2888, 3888].flatMap((port) => {
    const arriving = `-A PREROUTING -i eth0 -p tcp -m tcp --dport ${port}`;
    return [
      `${arriving} -m socket --nowildcard -j DNAT --to-destination :${port + 10_000}`,
      `${arriving} -j DNAT --to-destination :${port + 20_000}`,
    ];
  }),
  "COMMIT",
  "",
].join("\n");
