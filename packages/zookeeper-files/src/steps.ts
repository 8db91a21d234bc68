/** How long work reports its progress, and shares the thread. */

/** Begins a step of about so many bytes. The returned function counts those that are done, and throws to end the work. */
export type Steps = (what: string, totalBytes: number) => (bytes: number) => void;

export const NO_STEPS: Steps = () => () => {};

/** A loop over spooled records lets the event loop continue after so many bytes: a few milliseconds of work. */
export const SLICE_BYTES = 128 * 1024;
