/** A beginner's mistakes: an empty server is started with the id of another, or before it has its lines. */
import type { Story } from "../ensembles/world.ts";
import { WILDCARD } from "./file.ts";
import type { Machine } from "./machine.ts";
import { type Machines, NO_LINES } from "./machines.ts";

/**
 * Some of these new servers make a false start, and are stopped. No client has written, so the bootstrap must then
 * succeed with the disks as they are.
 */
export function* falseStarts(world: Machines, machines: readonly Machine[]): Story {
  const mistaken = world.chance.some(machines, world.chance.between(1, machines.length));
  yield* startWrongly(world, mistaken);
  for (const { host } of mistaken) world.process(host).crash("is stopped");
  // Where a bootstrap needs a permit, a standalone server's data stays under its own id unless it has a file initialize.
  for (const { host, sid } of mistaken) {
    if (sid === 1) world.process(host).vouched = true;
  }
}

/**
 * A server gets a new disk, and makes a false start while clients write. Then its files are corrected. If it has served
 * or voted meanwhile, it keeps that data, and the operator moves it away.
 */
export function* replaceWrongly(world: Machines): Story {
  const machine = world.chance.one(world.production);
  world.empty(machine, world.directories);
  yield* startWrongly(world, [machine]);
  world.restart(machine);
  yield;
  if (!machine.isMistaken) return;
  world.empty(machine, world.directories);
  world.restart(machine);
}

/** The servers are killed at any point of their start, and may start like that again. */
function* startWrongly(world: Machines, machines: readonly Machine[]): Story {
  const { chance } = world;
  const starts = machines.map((machine) => {
    const id = chance.one(world.ids.filter((other) => other !== machine.id));
    // With the other machine's address in its line, the server could not listen.
    const file = chance.happens(0.5) ? NO_LINES : machine.file.withServer(id, WILDCARD);
    machine.isMistaken = true;
    return () => world.startAs(machine, id, file);
  });
  for (let left = chance.between(1, 2); left > 0; left--) {
    for (const start of starts) start();
    yield* world.wait(chance.one([0, 25, 100, 500, 3000]));
  }
}
