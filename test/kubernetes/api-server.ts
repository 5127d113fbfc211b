import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { promisify } from "node:util";
import { apiServerArguments, apiServerFiles, kubectlWords } from "./options.js";

const call = promisify(execFile);

/** Kubernetes' own API server with an etcd of its own, on loopback. No kubelet joins it: nodes are what a test writes. */
export class ApiServer {
  readonly #folder = mkdtempSync(join(tmpdir(), "api-server-"));
  readonly #processes: ChildProcess[] = [];
  #port = 0;

  async open(): Promise<void> {
    for (let triesLeft = 2; ; triesLeft -= 1) {
      try {
        return await this.#begin();
      } catch (error) {
        // Another process may have taken a port that was free.
        await this.#end();
        if (triesLeft === 0) throw error;
      }
    }
  }

  async #begin(): Promise<void> {
    const [client = 0, peer = 0, port = 0] = await freePorts(3);
    this.#port = port;
    for (const [name, text] of Object.entries(apiServerFiles())) this.#write(name, text);
    const [etcd, peers] = [`http://127.0.0.1:${client}`, `http://127.0.0.1:${peer}`];
    this.#start("etcd", [
      `--data-dir=${join(this.#folder, "etcd")}`,
      `--listen-client-urls=${etcd}`,
      `--advertise-client-urls=${etcd}`,
      `--listen-peer-urls=${peers}`,
      `--initial-advertise-peer-urls=${peers}`,
      `--initial-cluster=default=${peers}`,
    ]);
    const place = { etcd, port, address: "127.0.0.1", folder: this.#folder };
    this.#start("kube-apiserver", apiServerArguments(place));
    await this.#untilReady();
  }

  /** The kubectl argv prefix for this server. */
  get kubectl(): readonly [string, ...string[]] {
    return kubectlWords(this.#port);
  }

  /** Writes objects, including `status`, which the server handles separately. */
  async write(objects: readonly object[], hasStatus = true): Promise<void> {
    const list = { apiVersion: "v1", kind: "List", items: objects };
    const file = this.#write("objects.json", JSON.stringify(list));
    const [program, ...words] = this.kubectl;
    await call(program, [...words, "create", "-f", file]);
    if (hasStatus) await call(program, [...words, "replace", "--subresource=status", "-f", file]);
  }

  async close(): Promise<void> {
    await this.#end();
    rmSync(this.#folder, { recursive: true, force: true });
  }

  async #end(): Promise<void> {
    for (const child of this.#processes.splice(0).reverse()) {
      if (child.pid === undefined || child.exitCode !== null || child.signalCode !== null) continue;
      child.kill("SIGKILL");
      await once(child, "exit");
    }
    rmSync(join(this.#folder, "etcd"), { recursive: true, force: true });
  }

  #start(program: string, words: readonly string[]): void {
    this.#processes.push(spawn(program, words, { stdio: "ignore" }).on("error", () => undefined));
  }

  async #untilReady(): Promise<void> {
    const [program, ...words] = this.kubectl;
    for (;;) {
      const ended = this.#processes.find(({ exitCode, pid }) => exitCode !== null || pid === undefined);
      if (ended !== undefined)
        throw new Error(
          ended.pid === undefined
            ? `\`${ended.spawnfile}\` is not installed: \`npm run test:hosts\` installs it.`
            : `\`${ended.spawnfile}\` has ended with ${ended.exitCode}.`,
        );
      const isReady = await call(program, [...words, "get", "--raw", "/readyz"]).then(
        () => true,
        () => false,
      );
      if (isReady) return;
      await wait(100);
    }
  }

  #write(name: string, text: string): string {
    const file = join(this.#folder, name);
    writeFileSync(file, text, { mode: 0o600 });
    return file;
  }
}

/** Ports on loopback that were free a moment ago. */
export async function freePorts(count: number): Promise<readonly number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, "127.0.0.1"));
  await Promise.all(servers.map((server) => once(server, "listening")));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => once(server.close(), "close")));
  return ports;
}
