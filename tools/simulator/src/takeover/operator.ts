/** A simulated operator. The real `planGo` and `planReturn` decide the contents of each command. */
import { isCoordinationError } from "@rookery/client";
import { TakeoverError } from "@rookery/takeover";
import {
  type Command,
  finishStopped,
  giveBackStopped,
  hex,
  planGo,
  planReturn,
  type Survey,
  type View,
} from "@rookery/takeover/internal";
import { ASK, issueCommand } from "./history.ts";
import type { Host, Script, Session, World } from "./parts.ts";
import { SimulatedSession } from "./session.ts";

const ATTEMPTS = 5;
const ANSWER_MS = 6000;
const READY_MS = 20_000;

type Action = (session: Session, host: Host) => Script<boolean>;

export class Operator {
  readonly #world: World;

  constructor(world: World) {
    this.#world = world;
  }

  *run(): Script<void> {
    const { dice, plan, hosts } = this.#world;
    if (plan.story === "pods") return yield* this.#replacePods();
    if (dice.happens(0.25)) yield* this.#try((...all) => this.#go(...all, true));
    yield* this.#try((...all) => this.#go(...all, false));
    if (dice.happens(0.2)) {
      yield dice.around(300);
      yield* this.#once((session) => this.#release(session));
      yield* this.#try((...all) => this.#go(...all, false));
    }
    if (plan.story === "by-hand") yield* this.#byHand();
    if (plan.story === "go" || dice.happens(0.05)) {
      if (dice.happens(0.4)) yield* this.#try((session) => this.#finish(session));
      return;
    }
    yield* this.rollBack();
    if (plan.story !== "again") return;
    yield dice.between(5000, 15_000);
    for (const host of hosts) {
      if (host.record?.stage === "returned" && host.program === undefined) host.run(finishStopped);
    }
    yield* this.#try((...all) => this.#go(...all, false));
  }

  rollBack(): Script<void> {
    return this.#try((...all) => this.#return(...all));
  }

  /** As a StatefulSet does. It stops if the first pod does not get its vote. */
  *#replacePods(): Script<void> {
    const world = this.#world;
    const { dice, hosts } = world;
    const first = dice.below(hosts.length);
    for (const host of [...hosts.slice(first), ...hosts.slice(0, first)]) {
      [host.image, host.isServeEnabled] = ["Rookery", true];
      host.zooKeeper.kill("its image is replaced");
      yield world.restartDelay();
      host.serve();
      for (const endMs = world.now + READY_MS; host.member === undefined && world.now < endMs;) yield 500;
      if (hosts.every(({ record }) => record?.stage !== "taken")) return;
      yield dice.around(2000);
    }
  }

  /** Gives votes back on single hosts, whatever the others do. */
  *#byHand(): Script<void> {
    const { dice, hosts } = this.#world;
    for (let left = dice.between(1, 3); left > 0; left--) {
      yield dice.around(3000);
      const host = dice.one(hosts);
      const how = dice.one(["release", "return"] as const);
      host.isReturnedByHand ||= how === "return";
      host.endProgram(`for ${how} --here`);
      host.run((agent) => giveBackStopped(agent, how));
    }
  }

  *#try(command: Action): Script<void> {
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      yield this.#world.dice.between(500, 4000);
      if (yield* this.#once(command)) return;
    }
  }

  /** Returns whether the command was issued, or was not needed. */
  *#once(command: Action): Script<boolean> {
    const world = this.#world;
    const host = world.dice.one(world.hosts);
    const session = new SimulatedSession(
      host,
      world.hosts.map(({ address }) => address),
    );
    try {
      return yield* command(session, host);
    } catch (error) {
      if (!(error instanceof TakeoverError) && !isCoordinationError(error)) throw error;
      world.note(`the operator is told: ${error.message.replaceAll("\n", "")}`);
      return false;
    }
  }

  *#go(session: Session, host: Host, isDry: boolean): Script<boolean> {
    const before = yield* session.read();
    const { command: standing } = before;
    if (standing?.kind === "go" && !(standing.isDry && !isDry)) return true;
    if ((yield* session.connect()).side === "Rookery") return true;
    const survey = yield* this.#survey(session, host, before);
    const command = survey && planGo(survey, isDry);
    return survey !== undefined && (command === undefined || (yield* this.#issue(session, command, survey.view)));
  }

  *#return(session: Session, host: Host): Script<boolean> {
    const { dice } = this.#world;
    const before = yield* session.read();
    if (["prepare", "return", "finish"].includes(before.command?.kind ?? "")) return true;
    if ((yield* session.connect()).side !== "Rookery") return false;
    const survey = yield* this.#survey(session, host, before);
    const command =
      survey && planReturn(survey, { atOnce: host.image === "Rookery" || dice.happens(0.4), anyway: true });
    if (survey === undefined || command === undefined || !(yield* this.#issue(session, command, survey.view)))
      return false;
    if (!dice.happens(0.15)) return true;
    // Ctrl-C.
    yield dice.around(3000);
    const view = yield* session.read();
    if (view.command?.kind === "prepare")
      yield* this.#issue(session, { kind: "stay", id: command.id, why: "stopped" }, view);
    return false;
  }

  *#release(session: Session): Script<boolean> {
    if ((yield* session.connect()).side === "Rookery") return true;
    return yield* this.#issue(
      session,
      { kind: "release", id: this.#world.newId(), why: "asked" },
      yield* session.read(),
    );
  }

  *#finish(session: Session): Script<boolean> {
    const view = yield* session.read();
    const isServing = ({ id }: Host) => view.statuses.get(id)?.stage === "serving";
    if (view.command?.kind === "prepare" || view.command?.kind === "return" || !this.#world.hosts.every(isServing))
      return false;
    return yield* this.#issue(session, { kind: "finish", id: this.#world.newId() }, view);
  }

  /**
   * Undefined if another command has come meanwhile. Now and then, servers that are down are left out with `--without`.
   */
  *#survey(session: Session, { settings }: Host, before: View): Script<Survey | undefined> {
    const world = this.#world;
    const asked = yield* session.write(ASK);
    if (asked === undefined) return undefined;
    const leavesOut = world.dice.happens(0.3);
    const present = world.hosts.filter(({ server }) => !leavesOut || server?.mode !== undefined).map(({ id }) => id);
    for (const endMs = world.now + ANSWER_MS; ; yield 250) {
      const view = yield* session.read();
      const question = view.question ?? hex(asked.zxid);
      if (view.commandZxid !== before.commandZxid) return undefined;
      if (world.now > endMs || present.every((id) => view.statuses.get(id)?.answer?.question === question))
        return { settings, present, view, question, id: world.newId(), say: () => {} };
    }
  }

  *#issue(session: Session, command: Command, view: View): Script<boolean> {
    this.#world.note(`the operator commands ${JSON.stringify(command)}`);
    return (yield* session.write(issueCommand(command, view))) !== undefined;
  }
}
