/**
 * The log entries that set the membership (D9, §11.2). Each holds complete configurations: the new one alone, or the
 * old one and the new one during joint consensus. So the last such entry is sufficient, and no member needs an earlier
 * one.
 *
 * The payload begins with a format number and the number of configurations. Integers are little-endian.
 */
import { broken } from "./invariants.ts";
import { type Configuration, type ConfigurationRow, ENTRY, type Founder, type MemberSpec } from "./types.ts";

const FORMAT = 1;
const HEAD_BYTES = 2;
/** Version, two lists' lengths, and the length of the data. */
const CONFIGURATION_BYTES = 4 + 4 + 1 + 1 + 4;
const MEMBER_BYTES = 1 + 1 + 4 + 4;
const DISK_BYTES = 1 + 8;
const NO_DATA = new Uint8Array(0);

/**
 * The payload of an entry that sets these configurations: one, or the old one and the new one.
 *
 * @throws RangeError if the members are not in the order of their sids, or a number is out of range.
 */
export function encodeConfigurations(configurations: readonly Configuration[]): Uint8Array {
  let length = HEAD_BYTES;
  for (const { members, disks = [], data = NO_DATA } of configurations) {
    if (!ascend(members)) throw new RangeError("the members of a configuration must be in the order of their sids");
    for (const { sid, weight, group } of members) {
      if (!isUint32(weight) || !isUint32(group))
        throw new RangeError(`server ${sid} has weight ${weight}, group ${group}`);
    }
    length += CONFIGURATION_BYTES + members.length * MEMBER_BYTES + disks.length * DISK_BYTES + data.length;
  }
  const bytes = new Uint8Array(length);
  const view = new DataView(bytes.buffer);
  let at = 0;
  const u8 = (value: number) => {
    view.setUint8(at, value);
    at += 1;
  };
  const u32 = (value: number) => {
    view.setUint32(at, value, true);
    at += 4;
  };
  u8(FORMAT);
  u8(configurations.length);
  for (const { version, members, disks = [], data = NO_DATA } of configurations) {
    u32(version.epoch);
    u32(version.counter);
    u8(members.length);
    for (const { sid, role, weight, group } of members) {
      u8(sid);
      u8(role === "observer" ? 1 : 0);
      u32(weight);
      u32(group);
    }
    u8(disks.length);
    for (const { sid, nonce } of disks) {
      u8(sid);
      view.setFloat64(at, nonce, true);
      at += 8;
    }
    u32(data.length);
    bytes.set(data, at);
    at += data.length;
  }
  return bytes;
}

/**
 * The configurations that an entry puts in force: the old one and the new one for {@link ENTRY.reconfig}, the new one
 * for {@link ENTRY.reconfigDone}. Their `data` are views of the payload.
 *
 * @throws {@link InvariantError} if the payload is malformed, which only a bug or corruption can cause.
 */
export function configurationsOf({ index, kind, payload }: ConfigurationRow): readonly Configuration[] {
  const view = new DataView(payload.buffer, payload.byteOffset, payload.length);
  let at = 0;
  const take = (length: number): number => {
    if (at + length > payload.length) throw broken(`entry ${index} ends within a configuration`);
    at += length;
    return at - length;
  };
  const u8 = () => view.getUint8(take(1));
  const u32 = () => view.getUint32(take(4), true);
  const format = u8();
  const count = u8();
  if (format !== FORMAT || count !== (kind === ENTRY.reconfig ? 2 : 1))
    throw broken(`entry ${index} of kind ${kind} has ${count} configurations in format ${format}`);
  const configurations = Array.from({ length: count }, (): Configuration => {
    const version = { epoch: u32(), counter: u32() };
    const members = Array.from({ length: u8() }, (): MemberSpec => {
      const sid = u8();
      const role = u8() === 1 ? "observer" : "participant";
      return { sid, role, weight: u32(), group: u32() };
    });
    const disks = Array.from({ length: u8() }, (): Founder => ({ sid: u8(), nonce: view.getFloat64(take(8), true) }));
    const length = u32();
    const start = take(length);
    if (!ascend(members) || !ascend(disks)) throw broken(`entry ${index} names servers twice or out of order`);
    return { version, members, disks, data: payload.subarray(start, start + length) };
  });
  if (at !== payload.length) throw broken(`entry ${index} has ${payload.length - at} bytes behind its configurations`);
  return configurations;
}

/** Whether an entry of this kind sets the configuration. */
export function isConfiguration(kind: number): boolean {
  return kind === ENTRY.reconfig || kind === ENTRY.reconfigDone;
}

function isUint32(value: number): boolean {
  return Number.isInteger(value) && value >= 0 && value <= 0xffff_ffff;
}

/** Whether the sids are valid and strictly ascending. */
function ascend(list: readonly { readonly sid: number }[]): boolean {
  return list.every(({ sid }, at) => sid > (list[at - 1]?.sid ?? 0) && sid <= 255);
}
