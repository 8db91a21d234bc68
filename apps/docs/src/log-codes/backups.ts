/** Messages of backups and restores. */
import type { Topic } from "./topic.ts";

export const BACKUPS: readonly Topic[] = [
  {
    heading: "Backups",
    messages: [
      {
        code: "CONTROL_SOCKET_FAILED",
        text: "cannot open the control socket",
        meaning: "The socket in the data directory could not be created. `error` has the cause.",
        action: "Fix the cause, and restart the server.",
      },
      {
        code: "ADMIN_RESTORE_DONE",
        text: "the data was replaced over the admin port",
        meaning: "Somebody ran the admin command `restore`. `before` names a snapshot of the previous data.",
        action: "To undo the restore, restore that snapshot.",
      },
      {
        code: "ADMIN_RESTORE_FAILED",
        text: "the restore failed",
        meaning: "The admin command `restore` failed. `error` has the cause.",
        action: "Fix the cause, and repeat the restore.",
      },
      {
        text: "The disk is full. No partial files were left",
        meaning: "A backup, restore or import ran out of disk space.",
        action: "Free disk space, and run the command again.",
      },
      {
        text: "the disk of the data is full, and its newest changes are in the log alone",
        meaning: "An export or a snapshot needs the complete state.",
        action: "Free disk space, or take a backup to another disk.",
      },
      {
        text: "Unsupported backup target",
        meaning: "Only `s3://` URLs are supported, and the command chooses the file names there.",
        action: "Use `s3://BUCKET/PREFIX/`, or pipe `rookery backup -` into another program.",
      },
      {
        text: "… is not a regular file, and would be replaced by one",
        meaning: "The target is a pipe or a device.",
        action: "Use `rookery backup - > TARGET`.",
      },
      {
        text: "… returned an incomplete listing",
        meaning: "The endpoint is not an S3 server, or the server is too old.",
        action: "Correct `AWS_ENDPOINT_URL`.",
      },
      {
        text: "The server accepted …, but",
        meaning: "The bucket reported success, and the backup could not be read back intact. Nothing was pruned.",
        action: "Run the backup again, and check the bucket's server or proxy.",
      },
      {
        text: "There are no credentials for S3",
        meaning: "No access keys, profile or IAM role was found, or STS refused the role.",
        action:
          "Read the provider's reason in the message, and correct the [credentials](backup.md#s3-buckets-and-encryption).",
      },
      {
        text: "Not enough disk space in … for a snapshot",
        meaning: "A server's own snapshots must leave half of the free space for the data.",
        action: "Free disk space, or use `rookery backup` with another disk.",
      },
      {
        text: "… is not the data directory of a server",
        meaning: "The directory has no log and no state.",
        action: "Correct the path.",
      },
      { text: "… is corrupt in the block at byte …", meaning: "The backup is corrupt.", action: "Use another backup." },
      {
        text: "… is truncated in the block at byte …",
        meaning: "The backup was copied only in part.",
        action: "Copy the backup again.",
      },
      {
        text: "… begins after …, but the preceding backup ends at …",
        meaning: "An incremental backup is missing.",
        action: "Pass all incremental backups since the full backup, in order.",
      },
      {
        text: "No leader confirmed this backup",
        meaning:
          "The backup was written, but its server has lost contact with the others, which may have acknowledged more writes.",
        action: "Back up another server, unless this is the last one.",
      },
      {
        text: "… will not use this backup",
        meaning: "By their times, other backups in the directory are newer.",
        action: "Check the servers' clocks, and run `rookery verify`.",
      },
      {
        text: "No backup has …. What can be restored",
        meaning: "The directory has no data for exactly that point in time.",
        action: "Choose a time in a range that it lists.",
      },
      {
        text: "… has newer entries, but they cannot be restored",
        meaning: "A file is missing or corrupt.",
        action: "Look for the file in a copy of the directory, or pass `--to-time` with the time in the message.",
      },
      {
        text: "Several ensembles have backups that could be meant",
        meaning: "Unrelated ensembles share the directory, for example after empty servers have bootstrapped.",
        action: "Choose one with `--ensemble`.",
      },
      {
        text: "… backups of this server are already queued",
        meaning: "Backups take longer than the interval between them.",
        action: "Take backups less often, or use a faster disk.",
      },
      {
        text: "The log begins with entry …, and the earlier backup ends with …",
        meaning: "The log does not reach back to the last backup.",
        action: "Take a full backup. A higher `logBytesMax` keeps more of the log.",
      },
    ],
  },
];
