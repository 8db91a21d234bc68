/**
 * The API of the npm package `node-zookeeper-client`, on `@rookery/client`. It is for existing programs and libraries,
 * which get it through an alias. New programs use `@rookery/client` itself.
 */
import { ACL, Id, Permission } from "./acl.ts";
import { CreateMode } from "./arguments.ts";
import { createClient } from "./client.ts";
import { Event } from "./event.ts";
import { Exception } from "./exception.ts";
import { State } from "./state.ts";

export type { Callback, CreateArgument } from "./arguments.ts";
export type { Client, Listen } from "./client.ts";
export type { Watcher } from "./event.ts";
export type { Option } from "./options.ts";
export type { Stat } from "./stat.ts";
export type { OperationResult, Transaction } from "./transaction.ts";
export { ACL, CreateMode, createClient, Event, Exception, Id, Permission, State };

const zookeeper = { createClient, ACL, Id, Permission, CreateMode, State, Event, Exception };
/** Programs also name types through the default import, as in `zookeeper.Client`. */
declare namespace zookeeper {
  type ACL = import("./acl.ts").ACL;
  type Client = import("./client.ts").Client;
  type Event = import("./event.ts").Event;
  type Exception = import("./exception.ts").Exception;
  type Id = import("./acl.ts").Id;
  type Option = import("./options.ts").Option;
  type Stat = import("./stat.ts").Stat;
  type State = import("./state.ts").State;
  type Transaction = import("./transaction.ts").Transaction;
}
export default zookeeper;
