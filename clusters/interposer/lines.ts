/** Splits a stream into whole lines, and buffers an unfinished line until its end arrives. */
export class LineBuffer {
  #unfinishedLine = "";

  /** The whole lines that this text completes, each with its newline; "" if it completes none. */
  add(text: string): string {
    const end = text.lastIndexOf("\n") + 1;
    if (end === 0) {
      this.#unfinishedLine += text;
      return "";
    }
    const whole = this.#unfinishedLine + text.slice(0, end);
    this.#unfinishedLine = text.slice(end);
    return whole;
  }
}
