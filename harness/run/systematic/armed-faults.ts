import type { CopyFault } from "../../schedules/program-steps.ts";

interface ArmedFault {
  readonly fault: CopyFault;
  readonly onApplied: () => void;
  /** The number of matching packets since the fault was armed. */
  seen: number;
}

/** The faults that wait for a packet. "lose create reply 2 of c0" waits for the second such reply to c0. */
export class ArmedFaults {
  #faults: ArmedFault[] = [];

  arm(fault: CopyFault, onApplied: () => void): void {
    this.#faults.push({ fault, onApplied, seen: 0 });
  }

  disarmAll(): void {
    this.#faults = [];
  }

  /** Counts a packet of a copy. Returns the fault for this packet, if any. */
  countPacket(client: number, packet: string): ArmedFault | undefined {
    const matching = this.#faults.filter(({ fault }) => fault.client === client && fault.packet === packet);
    for (const armed of matching) armed.seen++;
    // A fault stays armed after it was injected. Its count is then past `nth`, so it is not injected again.
    return matching.find(({ fault, seen }) => seen === fault.nth);
  }
}
