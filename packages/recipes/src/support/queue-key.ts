/** Identifies a queue within a session. Clients of different namespaces have the same session. */
export function queueKey({ chroot }: { readonly chroot: string }, path: string): string {
  return path === "/" ? chroot : `${chroot}${path}`;
}
