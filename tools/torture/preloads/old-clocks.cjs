"use strict";
/**
 * Preloaded into every thread of a server. At the real time `AGE_CROSSING_MS`, its monotonic clock passes `AGE_LIMIT`
 * milliseconds, and its wall clock as many seconds since 1970.
 */
const limit = Number(process.env.AGE_LIMIT);
const crossingMs = Number(process.env.AGE_CROSSING_MS);
const wallMs = Date.now;
const monotonicMs = performance.now.bind(performance);
const aheadMs = limit - (crossingMs - performance.timeOrigin);

Date.now = () => wallMs() - crossingMs + 1000 * limit;
performance.now = () => monotonicMs() + aheadMs;
