/** How Rookery names itself to clients. They parse the line and compare its digits to find out what a server can do. */

/** The release of ZooKeeper whose behaviour clients can rely on. */
const ZOOKEEPER_LEVEL = "3.9.5";
/** The version of this package and of the binary. `pnpm release:version` writes it, and the date below. */
export const PACKAGE_VERSION = "2.0.0";
/**
 * When the version above was set. It is not the time of a build: the same sources must give the same bytes,
 * and a server that runs from its sources was never built.
 */
const VERSIONED_AT = "2027-01-10 05:17 UTC";

/** Source: specification §10.2. go-zookeeper accepts letters, digits, dots and hyphens before the comma. */
export const VERSION: string = `${ZOOKEEPER_LEVEL}-rookery-${PACKAGE_VERSION}, built on ${VERSIONED_AT}`;
