/**
 * One number, the format, covers data directories, entries of the log and what servers must agree on. A server writes
 * only this one. The tree records the ensemble's format, and a leader that finds an earlier one logs this one first.
 */
export const FORMAT = 6;
