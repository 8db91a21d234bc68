/**
 * TCP ports for servers that listen later. A UDP socket with the same number marks a port as reserved for every process
 * on the machine, and the system frees the mark when its owner ends. `@rookery/server/testing` marks its ports in the
 * same way.
 */
import { randomInt } from "node:crypto";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { createServer } from "node:net";

export const HOST = "127.0.0.1";
/** Above the ports that other projects' suites pick without marks, and below the ephemeral range. */
const PORT_MIN = 27_300;
const PORT_MAX = 32_767;
const TRIES_MAX = 1000;

/**
 * Reserves `count` consecutive ports, until `release` or the end of this process.
 * @param {number} count
 * @param {readonly number[]} [offsets] Reserves such a run at each of these distances from the first port.
 * @returns {Promise<{ readonly first: number, readonly ports: readonly number[], release(): void }>}
 */
export async function reservePorts(count, offsets = [0]) {
  const distances = offsets.flatMap((offset) => Array.from({ length: count }, (_, at) => offset + at));
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    const first = randomInt(PORT_MIN, PORT_MAX + 1 - Math.max(...distances));
    const ports = distances.map((distance) => first + distance);
    /** @type {import("node:dgram").Socket[]} */
    const marks = [];
    const release = () => {
      for (const mark of marks.splice(0)) mark.close();
    };
    try {
      for (const port of ports) {
        const mark = createSocket("udp4").unref();
        marks.push(mark);
        await once(mark.bind({ port, address: HOST, exclusive: true }), "listening");
        const probe = createServer((socket) => socket.destroy());
        await once(probe.listen(port, HOST), "listening");
        await once(probe.close(), "close");
      }
      return { first, ports, release };
    } catch (error) {
      release();
      const { code } = /** @type {NodeJS.ErrnoException} */ (error);
      // Windows reports EACCES for the ports that it reserves.
      if (code !== "EADDRINUSE" && code !== "EACCES") throw error;
    }
  }
  throw new Error(`no ${count} consecutive free ports from ${PORT_MIN} to ${PORT_MAX}`);
}

/** One port, reserved until this process ends. */
export async function freePort() {
  return (await reservePorts(1)).first;
}
