/** A client's state, as `getState` and the event `state` report it. Compare states by identity. */
export class State {
  static DISCONNECTED = new State("DISCONNECTED", 0);
  static SYNC_CONNECTED = new State("SYNC_CONNECTED", 3);
  static AUTH_FAILED = new State("AUTH_FAILED", 4);
  static CONNECTED_READ_ONLY = new State("CONNECTED_READ_ONLY", 5);
  static SASL_AUTHENTICATED = new State("SASL_AUTHENTICATED", 6);
  /** ZooKeeper's own code is -112. This is node-zookeeper-client's. */
  static EXPIRED = new State("EXPIRED", -122);

  name: string;
  code: number;

  constructor(name: string, code: number) {
    this.name = name;
    this.code = code;
  }

  getName(): string {
    return this.name;
  }

  getCode(): number {
    return this.code;
  }

  toString(): string {
    return `${this.name}[${this.code}]`;
  }
}
