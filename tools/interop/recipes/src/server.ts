/** One server of TARGET. */
import { type Server, startServer } from "@rookery/testkit/server";

/** How often empty containers are looked for: often, so that recipes have to live with their going. */
export const CONTAINER_CHECK_MS = 1000;

/** @param serve - The program that becomes a server when it is given a zoo.cfg. */
export function startTarget(serve: string, containerCheckMs = CONTAINER_CHECK_MS): Promise<Server> {
  const settings = { tickTime: 500, "znode.container.checkIntervalMs": containerCheckMs };
  return startServer({ program: (config) => [serve, config], settings, env: process.env });
}
