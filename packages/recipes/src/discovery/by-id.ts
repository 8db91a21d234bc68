/** Searches in instances that are sorted by id. */

interface Identified {
  readonly id: string;
}

/** The index of the first instance whose id is greater; the length if there is none. */
export function indexAfter(instances: readonly Identified[], id: string): number {
  let low = 0;
  let high = instances.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((instances[middle] as Identified).id > id) high = middle;
    else low = middle + 1;
  }
  return low;
}

export function findById<T extends Identified>(instances: readonly T[], id: string): T | undefined {
  const instance = instances[indexAfter(instances, id) - 1];
  return instance?.id === id ? instance : undefined;
}
