/** The statistics of one connection, which `cons` and the admin port report. */

export class ConnectionStats {
  received = 0;
  sent = 0;
  lastXid = -1;
  lastZxidHigh = -1;
  lastZxidLow = -1;
  lastOpcode = 0;
  lastResponseMs = 0;
  lastLatencyMs = 0;
  minLatencyMs = 0;
  maxLatencyMs = 0;
  private latencies = 0;
  private latencySumMs = 0;

  get averageLatencyMs(): number {
    return this.latencies === 0 ? 0 : this.latencySumMs / this.latencies;
  }

  countReceived(): void {
    this.received++;
  }

  countSent(): void {
    this.sent++;
  }

  answered(opcode: number, xid: number, zxidHigh: number, zxidLow: number, nowMs: number, latencyMs: number): void {
    this.lastOpcode = opcode;
    if (xid >= 0) this.lastXid = xid;
    this.lastZxidHigh = zxidHigh;
    this.lastZxidLow = zxidLow;
    this.lastResponseMs = nowMs;
    this.lastLatencyMs = latencyMs;
    if (this.latencies === 0 || latencyMs < this.minLatencyMs) this.minLatencyMs = latencyMs;
    if (latencyMs > this.maxLatencyMs) this.maxLatencyMs = latencyMs;
    this.latencies++;
    this.latencySumMs += latencyMs;
  }
}
