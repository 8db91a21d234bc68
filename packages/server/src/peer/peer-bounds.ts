/** Size limits of peer connections. They follow from the longest request that clients may send, `jute.maxbuffer`. */

export interface PeerBounds {
  /** The longest message that is accepted, in bytes. */
  readonly frameBytesMax: number;
  /** A connection is closed when more bytes than this are queued for it. */
  readonly outputBytesMax: number;
  /** Appends wait while more bytes than this are queued for a connection. Default: 1 MiB. */
  readonly congestedBytes?: number;
  /** The padding by which a control connection tests its link. Default: more than a jumbo frame. */
  readonly paddingBytes?: number;
}

/** How many bytes may be queued in addition to the longest messages. */
const OUTPUT_BYTES_MAX = 32 << 20;

/**
 * A request is sent unsplit, first to the leader and then as a log entry, which may be somewhat longer. The limits
 * allow for two requests, since an entry may be resent while its first copy is still queued.
 */
export function peerBoundsFor(requestBytesMax: number): PeerBounds {
  return {
    frameBytesMax: (64 << 20) + 2 * requestBytesMax,
    outputBytesMax: OUTPUT_BYTES_MAX + 2 * requestBytesMax,
  };
}
