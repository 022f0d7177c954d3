/** Histories count time in ns; options, logs and sentences in ms. */
export const nsPerMs = 1e6;
