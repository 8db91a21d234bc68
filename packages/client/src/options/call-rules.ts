/** The options that each call takes. */
import type { ListOptions } from "../calls/child-pages.ts";
import type {
  CallOptions,
  CloseOptions,
  CreateOptions,
  CreateOrSetOptions,
  EnsureOptions,
  GetOptions,
  ProtectOptions,
  ReconfigureOptions,
  SetOptions,
  TransactionCreateOptions,
  VersionOptions,
  WatchableOptions,
  WatchOptions,
} from "../types.ts";
import { INT32_MAX, type OptionRules, type Rule, rules } from "./validation.ts";

type Table = Readonly<Record<string, Rule>>;

const { unsupported } = rules;

const LIMITS: OptionRules<CallOptions> = {
  signal: rules.signal,
  timeoutMs: rules.timeoutMs,
  expectedCodes: rules.array,
  ordered: rules.boolean,
};

/**
 * A `watch` is ignored: programs share one object of options between such a call, often `sync`, and a watching read.
 */
export const CALL_RULES = LIMITS;

export const READ_RULES: OptionRules<WatchableOptions> = {
  ...LIMITS,
  watch: { ...rules.function, must: "a function that takes an event" },
};

export const LIST_RULES: OptionRules<ListOptions> = {
  ...READ_RULES,
  after: rules.string,
  pageSize: rules.integer(1, INT32_MAX),
};

export const VERSION_RULES: OptionRules<VersionOptions> = {
  ...LIMITS,
  version: { ...rules.integer(-INT32_MAX - 1, INT32_MAX), must: "a Stat's version, or −1 for any" },
};

export const GZIP_RULES = { gzip: rules.boolean };
export const GET_RULES: OptionRules<GetOptions> = { ...READ_RULES, ...GZIP_RULES };
export const SET_RULES: OptionRules<SetOptions> = { ...VERSION_RULES, ...GZIP_RULES, idempotent: rules.boolean };
export const DELETE_RULES: OptionRules<VersionOptions> & Table = {
  ...VERSION_RULES,
  guaranteed: unsupported(
    "After a lost reply it cannot tell its znode from a successor. If only you create this path, wrap the delete in retry, with isTransient as when, and accept NO_NODE.",
  ),
  recursive: unsupported("Use deleteRecursive."),
};

const ZNODE_RULES: OptionRules<TransactionCreateOptions> & Table = {
  ...GZIP_RULES,
  mode: rules.oneOf("persistent", "ephemeral", "container", "ttl"),
  sequential: rules.boolean,
  ttlMs: rules.integer(1, 0xff_ffff_ffff),
  acl: rules.acl,
  ephemeral: unsupported('Use mode: "ephemeral".'),
  container: unsupported('Use mode: "container".'),
  sequence: unsupported("Use sequential: true."),
  flags: unsupported("Use mode and sequential."),
};

export const CREATE_RULES: OptionRules<CreateOptions> = {
  ...LIMITS,
  ...ZNODE_RULES,
  parents: rules.oneOf(true, false, "container"),
  protect: {
    must: "true, false or { onGivenUp }",
    allows: (value) => typeof value === "boolean" || typeof (value as ProtectOptions | null)?.onGivenUp === "function",
  },
};

const PERSISTENT_ONLY = unsupported("It creates a persistent znode at exactly this path: use create.");

export const CREATE_OR_SET_RULES: OptionRules<CreateOrSetOptions> & Table = {
  ...LIMITS,
  ...GZIP_RULES,
  acl: rules.acl,
  parents: CREATE_RULES.parents,
  mode: PERSISTENT_ONLY,
  ephemeral: PERSISTENT_ONLY,
  sequential: PERSISTENT_ONLY,
  ttlMs: PERSISTENT_ONLY,
  protect: PERSISTENT_ONLY,
  version: unsupported("It replaces any version: use set."),
  idempotent: unsupported("Wrap it in retry, with isTransient as when."),
};

export const TRANSACTION_CREATE_RULES = ZNODE_RULES;
export const TRANSACTION_VERSION_RULES = { version: VERSION_RULES.version };
export const TRANSACTION_SET_RULES = {
  ...TRANSACTION_VERSION_RULES,
  ...GZIP_RULES,
  idempotent: unsupported("A transaction is never repeated after a lost reply."),
};

export const ENSURE_RULES: OptionRules<EnsureOptions> = { ...LIMITS, container: rules.boolean, acl: rules.acl };

export const SUBTREE_RULES = { ...CALL_RULES, depthMax: unsupported("It lists the znodes of every depth.") };

export const DELETE_RECURSIVE_RULES = {
  ...LIMITS,
  version: unsupported("It deletes znodes of any version."),
  guaranteed: unsupported("It ends when the connection breaks: wrap it in retry, with isTransient as when."),
};

export const WATCH_RULES: OptionRules<WatchOptions> = {
  ...LIMITS,
  recursive: rules.boolean,
  bufferMax: rules.integer(1),
  onEvent: READ_RULES.watch,
};

export const RECONFIGURE_RULES: OptionRules<ReconfigureOptions> = {
  ...LIMITS,
  joining: rules.string,
  leaving: rules.string,
  members: rules.string,
  fromConfig: { ...rules.bigint, must: "a zxid" },
};

export const CLOSE_RULES: OptionRules<CloseOptions> = { timeoutMs: rules.timeoutMs };
