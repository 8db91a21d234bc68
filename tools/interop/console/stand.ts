/** A built server with its console, and a page of Chromium that looks at it. */

import { type Client, type ConnectOptions, connect } from "@rookery/client";
import { removeDirectory, temporaryDirectory } from "@rookery/testkit/cleanup";
import { type Process, start } from "@rookery/testkit/process";
import { rookeryCommand } from "@rookery/testkit/server";
import { type Browser, type BrowserContextOptions, chromium, type Page } from "playwright-core";

export interface StandOptions {
  /** Puts data into the server's directory before it starts. */
  readonly fill?: (directory: string) => Promise<void>;
  /** Further flags of `rookery serve`. */
  readonly flags?: readonly string[];
  readonly client?: ConnectOptions;
}

export class Stand implements AsyncDisposable {
  readonly page: Page;
  readonly client: Client;
  /** What the page complained of: there must be nothing. */
  readonly complaints: string[] = [];
  private readonly directory: string;
  private readonly child: Process;
  private readonly browser: Browser;
  readonly url: string;
  readonly clientAddress: string;

  static async open({ fill, flags = [], client }: StandOptions = {}): Promise<Stand> {
    const directory = temporaryDirectory("rookery-console-");
    await fill?.(directory);
    const own = ["--client-port=0", "--admin-server-port=0", "--log-level=info", `--data-dir=${directory}`];
    const child = start(rookeryCommand(["serve", ...own, ...flags]));
    const [, port] = await child.waitFor(/listens on 127\.0\.0\.1:(\d+)/, { line: true });
    const admin = /"key":"admin\.serverPort".*?"port":(\d+)/;
    const [, adminPort] = await child.waitFor(admin, { stream: "stderr", line: true });
    const url = `http://127.0.0.1:${adminPort}/`;
    const address = `127.0.0.1:${port}`;
    const connected = await connect(address, { connectTimeoutMs: 120_000, sessionTimeoutMs: 40_000, ...client });
    const browser = await launchChromium();
    return new Stand(directory, child, browser, await newPage(browser), url, address, connected);
  }

  private constructor(
    directory: string,
    child: Process,
    browser: Browser,
    page: Page,
    url: string,
    clientAddress: string,
    client: Client,
  ) {
    this.directory = directory;
    this.child = child;
    this.browser = browser;
    this.page = page;
    this.url = url;
    this.clientAddress = clientAddress;
    this.client = client;
    page.on("pageerror", (error) => this.complaints.push(error.message));
    page.on("console", (message) => {
      // What a page's policy forbids is reported here; so is each answer that is a refusal, which the page shows.
      if (message.type() === "error" && !message.text().startsWith("Failed to load resource"))
        this.complaints.push(message.text());
    });
  }

  /** @param view - As `#/tree/app`. */
  async visit(view: string): Promise<void> {
    await this.page.goto(`${this.url}${view}`);
  }

  /** A page of another visitor, with cookies of its own. */
  otherPage(options: BrowserContextOptions): Promise<Page> {
    return newPage(this.browser, options);
  }

  async login(user: string, password: string, page = this.page): Promise<void> {
    await page.getByRole("button", { name: "Log in" }).first().click();
    await enterCredentials(page, user, password);
  }

  /** As when the machine fails. */
  async killServer(): Promise<void> {
    await this.child.kill();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.browser.close();
    await this.client.close({ timeoutMs: 100 });
    await this.killServer();
    removeDirectory(this.directory);
  }
}

export function launchChromium(): Promise<Browser> {
  const executablePath = process.env.CHROMIUM ?? "/usr/bin/chromium";
  return chromium.launch({ executablePath, args: ["--no-sandbox"], timeout: 120_000 });
}

export async function newPage(browser: Browser, options: BrowserContextOptions = {}): Promise<Page> {
  const context = await browser.newContext({ viewport: { width: 1280, height: 800 }, ...options });
  // The test's own limit ends what hangs; a busy machine is slow and not broken.
  context.setDefaultTimeout(120_000);
  return context.newPage();
}

/** Fills in the login form, which is open. */
export async function enterCredentials(page: Page, user: string, password: string): Promise<void> {
  await page.getByLabel("User").fill(user);
  await page.getByLabel("Password").fill(password);
  await page.getByRole("dialog").getByRole("button", { name: "Log in" }).click();
  await page.getByText(user, { exact: true }).waitFor();
}
