import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable, Writable } from "node:stream";
import { pathToFileURL } from "node:url";

/** Without these Chromium contacts its vendor. It has no sandbox as root. */
const FLAGS = [
  ...["--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking"],
  ...[
    "--disable-component-update",
    "--disable-sync",
    "--remote-debugging-pipe",
    "--no-proxy-server",
    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
  ],
  ...(process.getuid?.() === 0 ? ["--no-sandbox"] : []),
];

interface Message {
  readonly id?: number;
  readonly method?: string;
  readonly params?: {
    readonly request?: { readonly url: string };
    readonly entry?: { readonly text: string };
  };
  readonly result?: unknown;
  readonly error?: unknown;
}

/** The settings with which a page is viewed. */
export interface View {
  readonly width?: number;
  readonly scheme?: "light" | "dark";
  readonly media?: "screen" | "print";
}

/** One tab of the system's Chromium, driven by the DevTools protocol over a pipe. */
export class Browser {
  /** What the page has asked for, and what the browser has complained of, since it was opened. */
  requests: string[] = [];
  complaints: string[] = [];
  readonly #profile = mkdtempSync(join(tmpdir(), "pointsman-browser-"));
  readonly #child = spawn("chromium", [...FLAGS, `--user-data-dir=${this.#profile}`, "about:blank"], {
    stdio: ["ignore", "ignore", "ignore", "pipe", "pipe"],
  });
  readonly #waiting = new Map<number | string, (message: Message) => void>();
  #session: string | undefined;
  #sent = 0;

  static async start(): Promise<Browser> {
    const browser = new Browser();
    await once(browser.#child, "spawn").catch((cause: unknown) => {
      rmSync(browser.#profile, { recursive: true });
      throw new Error("This test needs `chromium`; `node tools/install.js --system` installs it.", { cause });
    });
    browser.#listen();
    const { targetId } = await browser.send<{ targetId: string }>("Target.createTarget", {
      url: "about:blank",
    });
    browser.#session = (
      await browser.send<{ sessionId: string }>("Target.attachToTarget", { targetId, flatten: true })
    ).sessionId;
    for (const domain of ["Page", "Network", "Log"]) await browser.send(`${domain}.enable`);
    return browser;
  }

  #listen(): void {
    const pipe = this.#child.stdio[4];
    if (!(pipe instanceof Readable)) throw new Error("Chromium has no pipe to answer by");
    let rest = "";
    pipe.setEncoding("utf8").on("data", (chunk: string) => {
      const texts = (rest + chunk).split("\0");
      rest = texts.pop() ?? "";
      for (const message of texts.map((text): Message => JSON.parse(text))) {
        if (message.method === "Network.requestWillBeSent")
          this.requests.push(message.params?.request?.url ?? "");
        if (message.method === "Log.entryAdded") this.complaints.push(message.params?.entry?.text ?? "");
        this.#waiting.get(message.id ?? message.method ?? "")?.(message);
      }
    });
    this.#child.on("exit", () => {
      for (const answer of this.#waiting.values()) answer({ error: "Chromium has ended" });
    });
  }

  async send<T>(method: string, params: object = {}): Promise<T> {
    const [id, pipe] = [++this.#sent, this.#child.stdio[3]];
    if (!(pipe instanceof Writable)) throw new Error("Chromium has no pipe to listen on");
    pipe.write(`${JSON.stringify({ id, method, params, sessionId: this.#session })}\0`);
    const { result, error } = await new Promise<Message>((answer) => this.#waiting.set(id, answer));
    if (error !== undefined) throw new Error(`${method}: ${JSON.stringify(error)}`);
    return result as T;
  }

  async open(file: string, { width = 1280, scheme = "light", media = "screen" }: View = {}): Promise<void> {
    await this.send("Emulation.setDeviceMetricsOverride", {
      width,
      height: 800,
      deviceScaleFactor: 1,
      mobile: false,
    });
    await this.send("Emulation.setEmulatedMedia", {
      media,
      features: [{ name: "prefers-color-scheme", value: scheme }],
    });
    [this.requests, this.complaints] = [[], []];
    const loaded = new Promise((answer) => this.#waiting.set("Page.loadEventFired", answer));
    await this.send("Page.navigate", { url: file.startsWith("http:") ? file : pathToFileURL(file).href });
    await loaded;
  }

  /** The value of an expression in the page. */
  async read<T>(expression: string): Promise<T> {
    type Evaluated = { result: { value: T }; exceptionDetails?: unknown };
    const { result, exceptionDetails } = await this.send<Evaluated>("Runtime.evaluate", {
      expression,
      returnByValue: true,
    });
    if (exceptionDetails !== undefined) throw new Error(JSON.stringify(exceptionDetails));
    return result.value;
  }

  async press(key: "Tab" | "Enter"): Promise<void> {
    const event = { key, windowsVirtualKeyCode: key === "Tab" ? 9 : 13 };
    await this.send("Input.dispatchKeyEvent", {
      ...event,
      type: "keyDown",
      ...(key === "Enter" && { text: "\r" }),
    });
    await this.send("Input.dispatchKeyEvent", { ...event, type: "keyUp" });
  }

  async close(): Promise<void> {
    const ended = once(this.#child, "exit");
    this.#session = undefined;
    // It may end before it answers.
    await this.send("Browser.close").catch(() => this.#child.kill());
    await ended;
    rmSync(this.#profile, { recursive: true, force: true, maxRetries: 5 });
  }
}
