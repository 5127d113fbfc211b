import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "../kubernetes/api-server.js";
import { ROOT } from "../repository/root.js";
import { WatchProcess } from "./watch-process.js";

/** The keys of the alerts that the faults in `shard-main.ts` must raise. */
export const FAULT_KEYS = ["etcd:h2", "flow:from:h7", "flow:to:h6", "host:h6", "mtu:h5", "route:h4"];

export const RULES = readFileSync(join(ROOT, "deploy", "alerts.yaml"), "utf8");

interface Setup {
  readonly size: number;
  readonly count: number;
  readonly intervalMs: number;
  readonly scrapeMs: number;
  readonly rules: string;
}

/** Shards of a simulated fleet as processes with one state directory, and a real Prometheus that scrapes them. All are on loopback. */
export class ScrapedShards {
  shards: readonly WatchProcess[] = [];
  /** That of Prometheus, then one for each shard. */
  ports: readonly number[] = [];
  readonly #folder = mkdtempSync(join(tmpdir(), "pointsman-shards-"));
  #prometheus: ChildProcess | null = null;

  async start({ size, count, intervalMs, scrapeMs, rules }: Setup): Promise<void> {
    this.ports = await freePorts(count + 1);
    const [address, ...targets] = this.ports.map((port) => `127.0.0.1:${port}`);
    const config = {
      global: { scrape_interval: `${scrapeMs}ms`, evaluation_interval: `${scrapeMs}ms` },
      rule_files: ["alerts.yaml"],
      scrape_configs: [{ job_name: "pointsman-watch", static_configs: [{ targets }] }],
    };
    writeFileSync(join(this.#folder, "alerts.yaml"), rules);
    writeFileSync(join(this.#folder, "config.yaml"), JSON.stringify(config));
    const options = [
      "--config.file=config.yaml",
      "--storage.tsdb.path=tsdb",
      `--web.listen-address=${address}`,
    ];
    this.#prometheus = spawn("prometheus", options, { cwd: this.#folder, stdio: "ignore" });
    await once(this.#prometheus, "spawn");
    const main = [
      "--import",
      join(ROOT, "tools", "typescript.js"),
      join(import.meta.dirname, "shard-main.ts"),
    ];
    this.shards = this.ports.slice(1).map((port, place) => {
      const request = {
        size,
        intervalMs,
        port,
        shard: { index: place + 1, count },
        stateFolder: this.#folder,
      };
      return new WatchProcess([process.execPath, ...main, JSON.stringify(request)]);
    });
  }

  injectFaults(): void {
    for (const { child } of this.shards) child.kill("SIGUSR2");
  }

  /** The data of a call to the API of Prometheus; throws its error, or that of a shard. */
  async call<T>(path: string, parameters: Readonly<Record<string, string>> = {}): Promise<T> {
    const crashed = this.shards.find(({ child }) => child.exitCode !== null);
    if (crashed !== undefined) throw new Error(crashed.stderr);
    const response = await fetch(
      `http://127.0.0.1:${this.ports[0]}/api/v1/${path}?${new URLSearchParams(parameters)}`,
    );
    const text = await response.text();
    if (!response.ok) throw new Error(text);
    return JSON.parse(text).data;
  }

  async values(query: string): Promise<readonly number[]> {
    const { result } = await this.call<{ result: { value: [number, string] }[] }>("query", { query });
    return result.map(({ value }) => Number(value[1]));
  }

  /** The values of one label among the firing alerts. */
  async firing(label: string): Promise<readonly string[]> {
    const { alerts } = await this.call<{ alerts: { state: string; labels: Record<string, string> }[] }>(
      "alerts",
    );
    return [
      ...new Set(alerts.flatMap(({ state, labels }) => (state === "firing" ? (labels[label] ?? []) : []))),
    ].sort();
  }

  async remove(): Promise<void> {
    if (this.#prometheus?.pid !== undefined && this.#prometheus.kill("SIGKILL"))
      await once(this.#prometheus, "exit");
    await Promise.all(this.shards.map((shard) => shard.stop("SIGKILL")));
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
