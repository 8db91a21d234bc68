/**
 * The errors with which file systems refuse a kind of file that they lack: a socket, a hard link or a symbolic link.
 * WSL 2 gives ENOTSUP on a Windows drive. FUSE gives EIO for a socket, as in Docker Desktop's gRPC FUSE, and ENOSYS
 * for a call that the driver lacks. Linux itself gives EPERM.
 */
const CODES: readonly unknown[] = ["ENOTSUP", "EOPNOTSUPP", "EIO", "ENOSYS", "EPERM", "EINVAL"];

export function isUnsupported({ code }: NodeJS.ErrnoException): boolean {
  return CODES.includes(code);
}
