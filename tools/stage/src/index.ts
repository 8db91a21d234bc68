/**
 * The clock and the network of ensembles that run in one thread. A test drives them by hand, and a simulator by its
 * seed.
 */
export { type Dice, NO_DICE, type Stream, stream } from "./chance.ts";
export { Clock, timersOn } from "./clock.ts";
export { INSTANT, Lane, type Link, Links, type Rates, type Time } from "./links.ts";
export { PeerLinks } from "./peer-links.ts";
