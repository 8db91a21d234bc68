/** The exit codes, as in ZooKeeper's ExitCode where it has them. */
export const OK = 0;
export const FAILED = 1;
export const INVALID_INVOCATION = 2;
export const UNABLE_TO_ACCESS_DATADIR = 3;
export const INTERRUPTED = 130;
