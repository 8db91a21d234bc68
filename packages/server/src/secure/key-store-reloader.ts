/**
 * This server's current key and trust store. The files are not watched. If `reload` is set, the server compares their
 * times, sizes and inode numbers once per second. So it also notices a secret that changes by a symbolic link or on a
 * network disk. Bad files change nothing; the server only logs a warning.
 */
import { stat } from "node:fs/promises";
import { usableSuites } from "@rookery/credentials";
import type { Logger } from "../logger.ts";
import type { Runtime, Timer } from "../runtime-interfaces.ts";
import { CertificateValidator } from "./certificate-validator.ts";
import { earliestExpiryMs, earliestRenewalMs, warnOfExpiry } from "./expiry-warnings.ts";
import { filesOf, loadMaterial, type Material } from "./material.ts";
import { type SettledTlsOptions, TLS_DEFAULTS, type TlsOptions } from "./tls-options.ts";

const POLL_MS = 1000;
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
  private version: string;
  private isPolling = false;
  private closed = false;

  private constructor(
    name: string,
    options: SettledTlsOptions,
    material: Material,
    version: string,
    runtime: Runtime,
    logger: Logger,
  ) {
    this.name = name;
    this.options = options;
    this.material = material;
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
    const version = await versionOf(settled);
    return new TlsIdentity(
      name,
      settled,
      await loadMaterial(settled, undefined, runtime.wallMs()),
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
      const version = readsFiles ? await versionOf(this.options) : this.version;
      const hasChanged = version !== this.version;
      const nowMs = this.runtime.wallMs();
      if (!hasChanged && nowMs < this.material.nextChoiceMs) return;
      this.version = version;
      // A choice that fails is not repeated each second.
      if (!hasChanged) this.material = { ...this.material, nextChoiceMs: Number.POSITIVE_INFINITY };
      const material = await loadMaterial(this.options, hasChanged ? new Map() : this.material.files, nowMs);
      if (this.closed) return;
      this.material = material;
      this.onChange(material);
      const { subject, validTo } = material.certificate;
      this.logger.info(
        { code: "CERTIFICATES_RELOADED", for: this.name, subject, validTo },
        "reloaded the certificates; new connections use them",
      );
      this.checkExpiry();
    } catch (error) {
      const reason = (error as Error).message;
      this.logger.warn(
        { code: "CERTIFICATE_RELOAD_FAILED", for: this.name, reason },
        "cannot reload the certificates; the previous ones stay in use until the files change again",
      );
    } finally {
      this.isPolling = false;
    }
  }

  private checkExpiry(): void {
    warnOfExpiry(this.material, this.name, this.runtime.wallMs(), this.logger);
  }
}

/** A text that differs from one version of the files to another. */
async function versionOf(options: SettledTlsOptions): Promise<string> {
  const versions = filesOf(options).map(async (file) => {
    try {
      const { mtimeMs, ctimeMs, size, ino } = await stat(file);
      return `${mtimeMs} ${ctimeMs} ${size} ${ino}`;
    } catch (error) {
      return `${(error as NodeJS.ErrnoException).code}`;
    }
  });
  return (await Promise.all(versions)).join(", ");
}
