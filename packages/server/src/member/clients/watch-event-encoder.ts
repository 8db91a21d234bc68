/**
 * Encodes watch events. Clients that have a backlog refer to one copy of each event, in slabs that are only appended
 * to. Consecutive events are adjacent there, so a backlog of any length takes one reference per slab.
 */
import { ErrorCode, JuteWriter, Xid } from "@rookery/protocol/client";
import { KeeperState } from "@rookery/protocol/internal";

const SLAB_BYTES = 16 << 10;

export function writeEvent(out: JuteWriter, type: number, path: string, zxidHigh: number, zxidLow: number): void {
  const frame = out.beginFrame();
  out.int(Xid.notification);
  out.longParts(zxidHigh, zxidLow);
  out.int(ErrorCode.OK);
  out.int(type);
  out.int(KeeperState.SyncConnected);
  out.string(path);
  out.endFrame(frame);
}

export class SharedEvents {
  /** Where the frame of the last event is. */
  slab: Buffer = Buffer.alloc(0);
  start = 0;
  end = 0;
  private type = 0;
  private path = "";
  private zxidHigh = 0;
  private zxidLow = 0;
  private readonly scratch = new JuteWriter();

  /** Stores an event unless it is the last one. The tree notifies all watchers of an event before the next. */
  store(type: number, path: string, zxidHigh: number, zxidLow: number): this {
    if (path === this.path && type === this.type && zxidLow === this.zxidLow && zxidHigh === this.zxidHigh) return this;
    Object.assign(this, { type, path, zxidHigh, zxidLow });
    writeEvent(this.scratch, type, path, zxidHigh, zxidLow);
    const frame = this.scratch.take();
    const fits = this.end + frame.length <= this.slab.length;
    if (!fits) this.slab = Buffer.allocUnsafeSlow(Math.max(SLAB_BYTES, frame.length));
    this.start = fits ? this.end : 0;
    this.end = this.start + frame.copy(this.slab, this.start);
    this.scratch.reuse();
    return this;
  }
}
