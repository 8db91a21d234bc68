/** The limits that hold on all servers, and a form that changes them. */
import type { LimitsAnswer, SetLimitsRequest } from "@rookery/admin/internal/console";
import { useState } from "preact/hooks";
import { Empty, Loading, Problem } from "../shared/notes.tsx";
import { usePoll } from "../shared/poll.ts";
import { get, post } from "../shared/server.ts";
import { useChange } from "../tree/change.tsx";
import { withoutPort } from "./target.ts";

const POLL_MS = 3000;
const OF_CLIENTS = ["requestsPerSecond", "bytesPerSecond", "watches", "ephemerals", "connections"];
const OF_SERVER = [
  "logLevel",
  "maxClientCnxns",
  "maxCnxns",
  "globalOutstandingLimit",
  "outputBytesMax",
  "unreadBytesMax",
  "watchBytesMax",
  "longReplyBytesMax",
];
const KINDS = {
  address: { label: "Address", example: "10.0.0.7, 10.0.0.0/24, or * for each address" },
  identity: { label: "Identity", example: "digest:ann, or * for each identity" },
  chroot: { label: "Chroot", example: "/app" },
  server: { label: "Server settings", example: "" },
};
type Kind = keyof typeof KINDS;

export function LimitsScreen() {
  const { data, problem, isSlow, again } = usePoll("limits", POLL_MS, (signal) =>
    get<LimitsAnswer>("limits", {}, signal),
  );
  const change = useChange();
  const send = (request: SetLimitsRequest) =>
    void change.run(async () => {
      await post("limits", request);
      await again();
    });
  const rows = Object.entries(data?.limits ?? {}).flatMap(([target, values]) =>
    Object.entries(values).map(([name, value]) => ({ target, name, value })),
  );
  return (
    <main>
      <h1>Limits</h1>
      <p class="quiet">They hold on all servers within a second. Each server counts its own clients.</p>
      {data === undefined &&
        (problem === undefined ? <Loading shown={isSlow} what="the limits" /> : <Problem error={problem} />)}
      {data !== undefined && rows.length === 0 && <Empty>No limits are set.</Empty>}
      {rows.length > 0 && (
        <table>
          <thead>
            <tr>
              <th scope="col">Target</th>
              <th scope="col">Limit</th>
              <th scope="col" class="figure">
                Value
              </th>
              <td />
            </tr>
          </thead>
          <tbody>
            {rows.map(({ target, name, value }) => (
              <tr key={`${target} ${name}`}>
                <td>{target}</td>
                <td>{name}</td>
                <td class="figure">{typeof value === "number" ? value.toLocaleString("en-US") : value}</td>
                <td>
                  <button
                    type="button"
                    aria-label={`Remove ${name} of ${target}`}
                    disabled={change.isBusy}
                    onClick={() => send({ target, limits: { [name]: null } })}
                  >
                    Remove
                  </button>
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      <LimitForm isBusy={change.isBusy} send={send} />
      {change.refusal !== undefined && (
        <p role="alert">
          <span class="look">▲</span> {change.refusal.error}
        </p>
      )}
    </main>
  );
}

function LimitForm({ isBusy, send }: { readonly isBusy: boolean; readonly send: (request: SetLimitsRequest) => void }) {
  const [kind, setKind] = useState<Kind>("address");
  const [who, setWho] = useState("");
  const [chosen, setChosen] = useState("");
  const [value, setValue] = useState("");
  const names = kind === "server" ? OF_SERVER : OF_CLIENTS;
  const name = names.includes(chosen) ? chosen : (names[0] as string);
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    send({
      target: kind === "server" ? kind : `${kind}:${kind === "address" ? withoutPort(who.trim()) : who.trim()}`,
      limits: { [name]: value.trim() },
    });
  };
  return (
    <form class="create" onSubmit={submit}>
      <label>
        Target
        <select value={kind} onChange={(event) => setKind(event.currentTarget.value as Kind)}>
          {Object.entries(KINDS).map(([each, { label }]) => (
            <option key={each} value={each}>
              {label}
            </option>
          ))}
        </select>
      </label>
      {kind !== "server" && (
        <label>
          {KINDS[kind].label}
          <input
            value={who}
            required
            placeholder={KINDS[kind].example}
            spellcheck={false}
            onInput={(event) => setWho(event.currentTarget.value)}
          />
        </label>
      )}
      <label>
        Limit
        <select value={name} onChange={(event) => setChosen(event.currentTarget.value)}>
          {names.map((each) => (
            <option key={each}>{each}</option>
          ))}
        </select>
      </label>
      <label>
        Value
        <input
          value={value}
          required
          placeholder={name === "logLevel" ? "debug" : /bytes/i.test(name) ? "10m" : "1000"}
          onInput={(event) => setValue(event.currentTarget.value)}
        />
      </label>
      <p class="actions">
        <button type="submit" class="main" disabled={isBusy}>
          Set the limit
        </button>
      </p>
    </form>
  );
}
