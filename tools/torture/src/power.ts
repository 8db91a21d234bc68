/**
 * A disk whose power can be cut: ext4 on a loop device. A cut loses all data and all directory changes that were not
 * flushed. It does not tear or reorder sectors.
 */
import { execFile, execFileSync } from "node:child_process";
import { cpSync, lstatSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { atExit } from "@rookery/testkit/cleanup";

/** EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH. Node has no ioctl. */
const SHUT_DOWN = 'open(my $d, "<", $ARGV[0]) or die $!; my $f = pack("L", 2); ioctl($d, 0x8004587D, $f) or die $!';
/** Without flushes, the journal is committed only after five minutes. */
const MOUNT_OPTIONS = "loop,commit=300";

const run = promisify(execFile);

export class PoweredDisk {
  readonly #image: string;
  /** Unmounts it before the process ends. */
  readonly remove: () => void;

  /** @param keep - Whether the data stays after the run, in a directory beside this one. */
  constructor(
    readonly directory: string,
    size: string,
    keep: () => boolean,
  ) {
    this.#image = `${directory}.img`;
    mkdirSync(directory, { recursive: true });
    execFileSync("mkfs.ext4", ["-q", "-m", "0", "-E", "lazy_journal_init=1", this.#image, size], { stdio: "pipe" });
    execFileSync("mount", ["-o", MOUNT_OPTIONS, this.#image, directory], { stdio: "pipe" });
    this.remove = atExit(() => {
      try {
        const filter = (path: string) => !lstatSync(path).isSocket();
        if (keep()) cpSync(directory, `${directory}-of-the-loop-device`, { recursive: true, filter });
      } finally {
        execFileSync("umount", ["--lazy", directory]);
        rmSync(this.#image);
      }
    });
  }

  /** Root in a container may lack the rights, so this tries it. */
  static isPossible(): boolean {
    const parent = mkdtempSync(join(tmpdir(), "rookery-power-"));
    let disk: PoweredDisk | undefined;
    try {
      disk = new PoweredDisk(join(parent, "disk"), "16m", () => false);
      execFileSync("perl", ["-e", SHUT_DOWN, disk.directory], { stdio: "pipe" });
      return true;
    } catch {
      return false;
    } finally {
      disk?.remove();
      rmSync(parent, { recursive: true });
    }
  }

  /** Keeps the image out of the page cache, where it would count a second time against the writer's memory limit. */
  async bypassCache(): Promise<void> {
    const { stdout: device } = await run("findmnt", ["--noheadings", "--output", "SOURCE", this.directory]);
    await run("losetup", ["--direct-io=on", device.trim()]);
  }

  /** Gives the volume's free space back to the disk that has its image. */
  async trim(): Promise<void> {
    await run("fstrim", [this.directory]);
  }

  /** Flushes what the harness itself has written. */
  async flush(): Promise<void> {
    await run("sync", ["--file-system", this.directory]);
  }

  /** From now on, every write fails. */
  async cut(): Promise<void> {
    await run("perl", ["-e", SHUT_DOWN, this.directory]);
  }

  /** No process may use the disk any more. */
  async restore(): Promise<void> {
    await run("umount", [this.directory]);
    await run("mount", ["-o", MOUNT_OPTIONS, this.#image, this.directory]);
  }
}
