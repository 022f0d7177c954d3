/** Splits a stream into whole lines, and buffers an unfinished line until its end arrives. */
export class LineBuffer {
  #rest = "";

  /** The whole lines that this text completes, each with its newline; "" if it completes none. */
  add(text: string): string {
    const end = text.lastIndexOf("\n") + 1;
    if (end === 0) {
      this.#rest += text;
      return "";
    }
    const whole = this.#rest + text.slice(0, end);
    this.#rest = text.slice(end);
    return whole;
  }
}
