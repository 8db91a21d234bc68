/**
 * The description that a service gives of one of its instances. It is in the JSON of Curator's x-discovery, so that
 * Java programs and this package can read each other's instances.
 */

import { randomUUID } from "node:crypto";
import { networkInterfaces } from "node:os";
import { CoordinationError, checkArgument, checkOptions, type OptionRules, rules } from "@rookery/client";
import { NAME, NUMBER } from "../support/checks.ts";
import { jsonCodec } from "../support/codec.ts";
import { checkNumbers, exactText } from "../support/json.ts";

/**
 * - `DYNAMIC`: the instance goes with the session of the process that registered it.
 * - `STATIC`, `PERMANENT`: the instance stays until it is unregistered.
 * - `DYNAMIC_SEQUENTIAL`: like `DYNAMIC`. This is a type of Curator's that can be read but not registered here.
 */
export type ServiceType = "DYNAMIC" | "STATIC" | "PERMANENT" | "DYNAMIC_SEQUENTIAL";

const TYPES: readonly string[] = ["DYNAMIC", "STATIC", "PERMANENT", "DYNAMIC_SEQUENTIAL"];

export interface ServiceInstance<Payload = unknown> {
  /** The name of the service. */
  readonly name: string;
  /** The id of the instance, unique within the service. */
  readonly id: string;
  readonly address: string | undefined;
  readonly port: number | undefined;
  readonly sslPort: number | undefined;
  /** Any JSON. An object that Java wrote has its class in `@class`. */
  readonly payload: Payload | undefined;
  /** When the instance was registered, in milliseconds since 1970. */
  readonly registrationTimeUTC: number;
  readonly serviceType: ServiceType;
  /** A URI with variables in braces, such as `{scheme}://{address}:{port}`; see {@link buildUri}. */
  readonly uriSpec: string | undefined;
  /** False if the instance exists and must not be used. */
  readonly enabled: boolean;
}

export interface InstanceOptions<Payload = unknown> {
  readonly name: string;
  /** Default: a random UUID. */
  readonly id?: string | undefined;
  /** Default: the first address of this machine that is not a loopback. */
  readonly address?: string | undefined;
  readonly port?: number | undefined;
  readonly sslPort?: number | undefined;
  readonly payload?: Payload | undefined;
  /** Default: now. */
  readonly registrationTimeUTC?: number | undefined;
  /** Default `DYNAMIC`. */
  readonly serviceType?: ServiceType | undefined;
  readonly uriSpec?: string | undefined;
  /** Default true. */
  readonly enabled?: boolean | undefined;
}

const INSTANCE_RULES: OptionRules<InstanceOptions> = {
  name: rules.required(NAME),
  id: NAME,
  address: rules.string,
  port: rules.integer(0, 65535),
  sslPort: rules.integer(0, 65535),
  payload: rules.any,
  registrationTimeUTC: NUMBER,
  serviceType: rules.oneOf(...TYPES),
  uriSpec: rules.string,
  enabled: rules.boolean,
};

/** Makes an instance that is checked and complete. @throws CoordinationError `BAD_ARGUMENTS` */
export function serviceInstance<Payload = unknown>(options: InstanceOptions<Payload>): ServiceInstance<Payload> {
  checkOptions("serviceInstance", options, INSTANCE_RULES);
  const { name, id = randomUUID(), address = localAddress(), port, sslPort, payload, uriSpec } = options;
  const { registrationTimeUTC = Date.now(), serviceType = "DYNAMIC", enabled = true } = options;
  if (uriSpec !== undefined) partsOf(uriSpec);
  return { name, id, address, port, sslPort, payload, registrationTimeUTC, serviceType, uriSpec, enabled };
}

/** An address of this machine, of IPv4 if there is one. */
function localAddress(): string | undefined {
  const all = Object.values(interfaces()).flatMap((addresses) => addresses ?? []);
  const outward = all.filter(({ internal }) => !internal);
  return (outward.find(({ family }) => family === "IPv4") ?? outward[0])?.address;
}

/** A sandbox may forbid listing the interfaces, as a systemd unit without AF_NETLINK does. */
function interfaces(): ReturnType<typeof networkInterfaces> {
  try {
    return networkInterfaces();
  } catch (error) {
    throw bad(`the addresses of this machine cannot be listed (${(error as Error).message}): give \`address\`.`);
  }
}

/** Writes and reads the data of an instance's znode. */
export interface InstanceCodec<Payload = unknown> {
  encode(instance: ServiceInstance<Payload>): Uint8Array | string;
  /** @throws an error that says what is wrong. The instance is then left out, and reported as a problem. */
  decode(bytes: Uint8Array): ServiceInstance<Payload>;
}

/**
 * Writes the same JSON as Curator's JsonInstanceSerializer does with its builder's defaults: the same fields in the
 * same order, with nulls. `enabled` is written only if it is false, since older Java programs do not know the field and
 * fail on it. Java programs with a payload class of their own need the name of that class in `@class` if the payload is
 * an object. Strings and numbers need none.
 */
export const jsonInstances: InstanceCodec = {
  encode(instance) {
    const { name, id, address, port, sslPort, payload, registrationTimeUTC, serviceType, uriSpec, enabled } = instance;
    return jsonCodec().encode({
      name,
      id,
      address: address ?? null,
      port: port ?? null,
      sslPort: sslPort ?? null,
      payload: payload ?? null,
      registrationTimeUTC,
      serviceType,
      uriSpec: uriSpec === undefined ? null : { parts: partsOf(uriSpec) },
      ...(enabled ? {} : { enabled }),
    });
  },
  decode(bytes) {
    const text = exactText(bytes);
    const raw: unknown = JSON.parse(text);
    if (typeof raw !== "object" || raw === null || Array.isArray(raw)) throw new TypeError("not a JSON object");
    const { name, id, address, port, sslPort, payload, registrationTimeUTC, serviceType, uriSpec, enabled } =
      raw as Record<string, unknown>;
    if (typeof name !== "string" || typeof id !== "string") throw new TypeError("name and id must be strings");
    if (serviceType !== undefined && !TYPES.includes(serviceType as string))
      throw new TypeError(`serviceType is ${JSON.stringify(serviceType)}: it must be ${TYPES.join(", ")}`);
    const instance = {
      name,
      id,
      address: optional("address", "string", address),
      port: optional("port", "number", port),
      sslPort: optional("sslPort", "number", sslPort),
      payload: payload ?? undefined,
      registrationTimeUTC: optional("registrationTimeUTC", "number", registrationTimeUTC) ?? 0,
      serviceType: (serviceType ?? "DYNAMIC") as ServiceType,
      uriSpec: specOf(uriSpec),
      // Older programs do not write this field.
      enabled: optional("enabled", "boolean", enabled) ?? true,
    };
    try {
      checkNumbers(text);
    } catch (error) {
      // A Java service may write a 64-bit id there. Whoever needs only the address must still find the instance.
      const get = (): never => {
        throw new CoordinationError(
          "BAD_ARGUMENTS",
          `The payload of instance ${id} cannot be read: ${(error as Error).message}.`,
        );
      };
      Object.defineProperty(instance, "payload", { get });
    }
    return Object.freeze(instance);
  },
};

interface Types {
  string: string;
  number: number;
  boolean: boolean;
}

function optional<Name extends keyof Types>(what: string, type: Name, value: unknown): Types[Name] | undefined {
  if (value === undefined || value === null) return undefined;
  if (typeof value !== type) throw new TypeError(`${what} must be a ${type}`);
  return value as Types[Name];
}

// ── URIs ─────────────────────────────────────────────────────────────────────────────────────────────────────

interface UriPart {
  readonly value: string;
  readonly variable: boolean;
}

/** @throws CoordinationError `BAD_ARGUMENTS` if the braces do not match. */
function partsOf(spec: string): UriPart[] {
  const parts: UriPart[] = [];
  let inside = false;
  for (const token of spec.split(/([{}])/)) {
    if (token === "{" || token === "}") {
      if ((token === "{") === inside) throw bad(`uriSpec ${JSON.stringify(spec)}: the braces do not match.`);
      inside = !inside;
    } else if (token !== "") parts.push({ value: inside ? token.trim() : token, variable: inside });
  }
  if (inside) throw bad(`uriSpec ${JSON.stringify(spec)}: the braces do not match.`);
  return parts;
}

function specOf(raw: unknown): string | undefined {
  if (raw === undefined || raw === null) return undefined;
  const { parts } = raw as { readonly parts?: unknown };
  if (!Array.isArray(parts)) throw new TypeError("uriSpec must have parts");
  return parts
    .map((part: Partial<UriPart> | null) => {
      if (typeof part?.value !== "string") throw new TypeError("each part of uriSpec must have a value");
      return part.variable === true ? `{${part.value}}` : part.value;
    })
    .join("");
}

/**
 * The instance's `uriSpec` with its variables filled in: `scheme` (https if there is an sslPort, otherwise http),
 * `name`, `id`, `address`, `port`, `ssl-port`, `registration-time-utc`, `service-type`, and `[` and `]` for braces.
 * Variables that are given here win. Unknown variables are empty. The result is empty if there is no `uriSpec`.
 */
export function buildUri(instance: ServiceInstance, variables: Readonly<Record<string, string | number>> = {}): string {
  checkArgument("instance", instance, rules.object);
  checkArgument("variables", variables, rules.object);
  const known = new Map<string, unknown>([
    ["[", "{"],
    ["]", "}"],
    ["scheme", instance.sslPort === undefined ? "http" : "https"],
    ["name", instance.name],
    ["id", instance.id],
    ["address", instance.address],
    ["port", instance.port],
    ["ssl-port", instance.sslPort],
    ["registration-time-utc", instance.registrationTimeUTC],
    ["service-type", instance.serviceType.toLowerCase()],
    ...Object.entries(variables),
  ]);
  return partsOf(instance.uriSpec ?? "")
    .map(({ value, variable }) => (variable ? String(known.get(value) ?? "") : value))
    .join("");
}

function bad(message: string): CoordinationError {
  return new CoordinationError("BAD_ARGUMENTS", message);
}
