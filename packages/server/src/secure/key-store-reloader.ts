/**
 * This server's current key store, trust store and CRLs. The files are not watched. Unless `reload` is off, the server
 * compares their times, sizes and inode numbers once per second. So it also notices a secret that changes by a symbolic
 * link or on a network disk. A file that cannot be used keeps its previous content, and causes a warning. A pipe is read
 * only at the start: a second read would wait for a writer without end, and block all reloads and the process's exit.
 */
import { stat } from "node:fs/promises";
import { isDeepStrictEqual } from "node:util";
import { usableSuites } from "@rookery/credentials";
import type { Logger } from "../logger.ts";
import type { Runtime, Timer } from "../runtime-interfaces.ts";
import { CertificateValidator } from "./certificate-validator.ts";
import { earliestExpiryMs, earliestRenewalMs, warnOfExpiry } from "./expiry-warnings.ts";
import { loadMaterial, type Material, sourcesOf } from "./material.ts";
import { type SettledTlsOptions, TLS_DEFAULTS, type TlsOptions } from "./tls-options.ts";

const POLL_MS = 1000;
/** A file may be unreadable for a passing reason, such as a lack of file descriptors. */
const RETRY_MS = 60_000;
const HOUR_MS = 3_600_000;

/** What a port needs of an identity. An I/O thread has a copy that the main thread updates. */
export type TlsCredentials = Pick<TlsIdentity, "options" | "validator" | "material" | "onChange">;

export class TlsIdentity {
  readonly options: SettledTlsOptions;
  readonly validator: CertificateValidator;
  material: Material;
  /** Called with new material, which new connections must use. */
  onChange: (material: Material) => void = () => {};
  private readonly name: string;
  private readonly logger: Logger;
  private readonly runtime: Runtime;
  private readonly timers: Timer[] = [];
  private readonly pipes: ReadonlySet<string>;
  private version: string;
  private retryAtMs = Number.POSITIVE_INFINITY;
  private isPolling = false;
  private closed = false;

  private constructor(
    name: string,
    options: SettledTlsOptions,
    material: Material,
    pipes: ReadonlySet<string>,
    version: string,
    runtime: Runtime,
    logger: Logger,
  ) {
    this.name = name;
    this.options = options;
    this.material = material;
    this.pipes = pipes;
    this.version = version;
    this.runtime = runtime;
    this.logger = logger;
    this.validator = new CertificateValidator(options, () => this.material, runtime);
    const { lacking } = usableSuites(options.cipherSuites);
    if (lacking.length > 0)
      logger.warn(
        { code: "CIPHER_SUITES_UNSUPPORTED", for: name, suites: lacking },
        "ignoring cipher suites that Node's OpenSSL does not support",
      );
    this.checkExpiry();
    this.timers.push(runtime.every(12 * HOUR_MS, () => this.checkExpiry()));
    if (options.reload || Number.isFinite(material.nextChoiceMs))
      this.timers.push(runtime.every(POLL_MS, () => void this.poll(options.reload)));
  }

  /**
   * Rejects with a readable `StoreError` when the files cannot be used.
   * @param name - The other side, for the log: "clients" or "other servers".
   */
  static async open(name: string, options: TlsOptions, runtime: Runtime, logger: Logger): Promise<TlsIdentity> {
    const settled = { ...TLS_DEFAULTS, ...options };
    const pipes = await pipesOf(settled);
    const version = await versionOf(settled, pipes);
    return new TlsIdentity(
      name,
      settled,
      await loadMaterial(settled, undefined, runtime.wallMs()),
      pipes,
      version,
      runtime,
      logger,
    );
  }

  /** When the first of the certificates that this server presents expires, or its CA, or a CRL. */
  get expiryMs(): number {
    return earliestExpiryMs(this.material);
  }

  /** When the renewal of one of them is overdue. */
  get renewalMs(): number {
    return earliestRenewalMs(this.material);
  }

  close(): void {
    this.closed = true;
    this.validator.close();
    for (const timer of this.timers) timer.stop();
  }

  /**
   * Reads the files again if they have changed. Their version is noted before reading begins, so a change during the
   * reading is noticed the next time. In a store with several keys, it also chooses again when one expires.
   */
  async poll(readsFiles = true): Promise<void> {
    if (this.isPolling || this.closed) return;
    this.isPolling = true;
    try {
      const version = readsFiles ? await versionOf(this.options, this.pipes) : this.version;
      const hasChanged = version !== this.version;
      const nowMs = this.runtime.wallMs();
      this.version = version;
      if (hasChanged || nowMs >= this.retryAtMs) await this.reload(hasChanged, nowMs);
      else if (nowMs >= this.material.nextChoiceMs) await this.chooseAgain(nowMs);
    } catch (error) {
      this.warnOfFailure(error);
    } finally {
      this.isPolling = false;
    }
  }

  private async reload(hasChanged: boolean, nowMs: number): Promise<void> {
    this.retryAtMs = Number.POSITIVE_INFINITY;
    try {
      const piped = new Map([...this.material.files].filter(([file]) => this.pipes.has(file)));
      this.use(await loadMaterial(this.options, piped, nowMs));
    } catch (error) {
      this.retryAtMs = nowMs + RETRY_MS;
      if (hasChanged) this.warnOfFailure(error);
      const material = await withUsableFiles(this.options, this.pipes, this.material, nowMs);
      if (!isDeepStrictEqual(material.files, this.material.files)) this.use(material);
    }
  }

  private async chooseAgain(nowMs: number): Promise<void> {
    // A choice that fails is not repeated each second.
    this.material = { ...this.material, nextChoiceMs: Number.POSITIVE_INFINITY };
    this.use(await loadMaterial(this.options, this.material.files, nowMs));
  }

  private use(material: Material): void {
    if (this.closed) return;
    this.material = material;
    this.onChange(material);
    const { subject, validTo } = material.certificate;
    this.logger.info(
      { code: "CERTIFICATES_RELOADED", for: this.name, subject, validTo },
      "reloaded the certificates; new connections use them",
    );
    this.checkExpiry();
  }

  private warnOfFailure(error: unknown): void {
    if (this.closed) return;
    this.logger.warn(
      { code: "CERTIFICATE_RELOAD_FAILED", for: this.name, reason: (error as Error).message },
      "cannot reload the certificates; the previous ones stay in use until this file is usable",
    );
  }

  private checkExpiry(): void {
    warnOfExpiry(this.material, this.name, this.runtime.wallMs(), this.logger);
  }
}

/** Reads each store and CRL file by itself, so that a missing or corrupt one delays no revocation in another. */
async function withUsableFiles(
  options: SettledTlsOptions,
  pipes: ReadonlySet<string>,
  previous: Material,
  nowMs: number,
): Promise<Material> {
  let material = previous;
  for (const source of sourcesOf(options)) {
    const others = new Map([...material.files].filter(([file]) => pipes.has(file) || !source.includes(file)));
    material = await loadMaterial(options, others, nowMs).catch(() => material);
  }
  return material;
}

async function pipesOf(options: SettledTlsOptions): Promise<ReadonlySet<string>> {
  const pipes = new Set<string>();
  for (const file of sourcesOf(options).flat()) {
    if ((await stat(file).catch(() => undefined))?.isFIFO() === true) pipes.add(file);
  }
  return pipes;
}

/** A text that differs from one version of the files to another. */
async function versionOf(options: SettledTlsOptions, pipes: ReadonlySet<string>): Promise<string> {
  const versions: string[] = [];
  // One at a time, so that a hung network disk cannot take all the threads that flush the log.
  for (const file of sourcesOf(options).flat()) {
    if (pipes.has(file)) continue;
    const version = await stat(file).then(
      ({ mtimeMs, ctimeMs, size, ino }) => `${mtimeMs} ${ctimeMs} ${size} ${ino}`,
      ({ code }: NodeJS.ErrnoException) => `${code}`,
    );
    versions.push(version);
  }
  return versions.join(", ");
}
