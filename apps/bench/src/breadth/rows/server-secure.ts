/** A server with TLS, SASL and the audit log. */
import { connect, type SecureContext } from "node:tls";
import { HOST } from "@rookery/testkit/ports";
import { open, USER, value, znode } from "../fixtures.ts";
import { type Row, range, type Stage, times } from "../row.ts";
import { closeSessions, create, FLAGS, get, load, multi, openSession, send, set } from "./requests.ts";
import { depthFor } from "./server-znodes.ts";

export interface Secure {
  readonly port: number;
  /** With a client's certificate. */
  context(): SecureContext;
}

export function secureRows({ port, context }: Secure): readonly Row[] {
  const openSecure = () => openSession(connect({ host: HOST, port, secureContext: context() }).setNoDelay(true));
  const overTls = (name: string, make: (stage: Stage) => ReturnType<typeof get>): Row => ({
    name: `${name} of # B over TLS`,
    sizes: [100, 500_000],
    isLinear: true,
    isUncounted: true,
    given: value,
    async prepare(stage) {
      const session = stage.later(await openSecure());
      const one = make(stage);
      return (repeats) => send(session, repeats, () => one, depthFor(stage.size));
    },
  });
  return [
    overTls("getData", ({ path }) => get(path)),
    overTls("setData", ({ path, size }) => set(path, Buffer.alloc(size, "v"))),
    {
      name: "a session with mutual TLS, # at once",
      sizes: [1, 20],
      isUncounted: true,
      prepare:
        ({ size }) =>
        (repeats) =>
          times(repeats * size, async () => closeSessions([await openSecure()]), size),
    },
    {
      name: "a session with sasl, # at once",
      sizes: [1, 20],
      prepare({ port, size }) {
        const sasl = { user: USER.name, password: USER.password };
        return (repeats) => times(repeats * size, async () => (await open(port, { sasl })).close(), size);
      },
    },
    {
      name: "an audited create of # B",
      sizes: [100, 10_000],
      isLinear: true,
      given: znode,
      prepare(stage) {
        const one = create(`${stage.path}/n-`, FLAGS.sequential, undefined, Buffer.alloc(stage.size, "v"));
        return load(stage, () => one);
      },
    },
    {
      name: "an audited multi of # sets",
      sizes: [1, 100],
      isLinear: true,
      given: znode,
      prepare(stage) {
        const all = multi(range(stage.size).map(() => set(stage.path)));
        return load(stage, () => all);
      },
    },
  ];
}
