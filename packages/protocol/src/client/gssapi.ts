/** The client's side of SASL GSSAPI (RFC 4752), on the optional npm package `kerberos`. */

/** The part of `kerberos` that is used here. All texts are base64. */
export interface KerberosPackage {
  initializeClient(service: string, options: { readonly principal?: string }): Promise<KerberosContext>;
}

export interface KerberosContext {
  readonly contextComplete: boolean;
  step(challenge: string): Promise<string | null>;
  unwrap(challenge: string): Promise<string | null>;
  wrap(challenge: string, options: { readonly user: string }): Promise<string | null>;
}

/**
 * Loads the package when it is needed: few programs need it, and it has to be compiled on their machines. Bundlers must
 * leave this import to Node, which looks for the package beside the bundle.
 *
 * @param specifier - The package's name, or the URL of its main file.
 */
export async function loadKerberos(specifier = "kerberos"): Promise<KerberosPackage> {
  const loaded = await import(/* webpackIgnore: true */ /* @vite-ignore */ specifier).catch((error: Error) => {
    throw new Error(
      `it needs the npm package kerberos, which needs libkrb5: apt-get install libkrb5-dev, then npm install kerberos (${error.message.split("\n")[0]})`,
    );
  });
  return loaded.default ?? loaded;
}

/** One authentication exchange, from the first token to the last. Rejects with the message of the Kerberos library. */
export class GssapiClient {
  private readonly context: KerberosContext;
  private readonly user: string;
  private agreed = false;

  private constructor(context: KerberosContext, user: string) {
    this.context = context;
    this.user = user;
  }

  /**
   * @param service - Such as `zookeeper@host.example.com`.
   * @param principal - The principal whose ticket is used. By default, that of the ticket cache or of the client
   *   keytab.
   */
  static async begin(kerberos: KerberosPackage, service: string, principal: string | undefined): Promise<GssapiClient> {
    const context = await kerberos.initializeClient(service, principal === undefined ? {} : { principal });
    return new GssapiClient(context, principal ?? "");
  }

  /**
   * Whether the server has proved its identity, and has been told the security layer and the user that the client
   * wants.
   */
  get isComplete(): boolean {
    return this.agreed;
  }

  /** @param token - The last token from the server. Empty at first. */
  async answer(token: Uint8Array): Promise<Buffer> {
    const { context } = this;
    const said = Buffer.from(token).toString("base64");
    if (!context.contextComplete) return bytesOf(await context.step(said));
    const layers = await context.unwrap(said);
    const wish = await context.wrap(layers ?? "", { user: this.user });
    this.agreed = true;
    return bytesOf(wish);
  }
}

function bytesOf(text: string | null): Buffer {
  return Buffer.from(text ?? "", "base64");
}
