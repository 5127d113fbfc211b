import { setTimeout as sleep } from "node:timers/promises";
import { DISTRIBUTIONS } from "#model/index.js";
import { withFullSudo } from "../builders/lab-login.js";
import type { Run } from "../cli/command-line.js";
import { Site } from "../everyday/site.js";
import { type KubeadmOptions, kubeadmDesign, NETWORKS, REQUEST_SECONDS } from "./design.js";

/** The requests of one kind, from the clients on all nodes. */
interface RequestCount {
  readonly sent: number;
  readonly failed: number;
  readonly slowestMs: number;
  /** Each has the time, the node and the error. */
  readonly failures: readonly string[];
}

/** `big` is the Service's answer that needs full-size packets. */
type RequestCounts = Readonly<Record<"service" | "big" | "dns" | "api", RequestCount>>;

const KUBECTL = DISTRIBUTIONS.kubeadm.kubectl;

/** A real kubeadm cluster with a Service, and a pod on each node that keeps calling it, DNS and the API. */
export class KubeadmSite extends Site {
  /** A little more than a client waits for an answer. */
  private readonly requestMs: number;
  private readonly routers: readonly string[];

  constructor(options: KubeadmOptions) {
    super(kubeadmDesign(options), options.log ?? "/dev/null");
    this.requestMs = (options.requestSeconds ?? REQUEST_SECONDS) * 1000 + 200;
    this.routers = (options.networks ?? NETWORKS).routers;
  }

  /** Resolves when all clients get their answers. */
  override async boot(): Promise<void> {
    await super.boot();
    await this.on("gw", "systemd-run -q dnsmasq -k -R --local=/#/");
    await this.prepare();
    await this.kubectl("create -f /usr/local/lib/workload.yaml");
    await this.kubectl("rollout status deployment/web --timeout 120s");
    await this.awaitHealthy();
  }

  /** What a kind of site changes before the Service and its clients start. */
  protected prepare(): Promise<void> {
    return Promise.resolve();
  }

  /** `init` copies config files that only root may read, which the narrow sudo rule does not allow. */
  override attempt(host: string, script: string): Promise<Run> {
    const run = () => super.attempt(host, script);
    return host === "operator" && /pointsman init\b/.test(script) ? this.withFullSudo(run) : run();
  }

  /** Does work for which the manual says that the narrow sudo rule is not enough. */
  withFullSudo<T>(work: () => Promise<T>): Promise<T> {
    const hosts = [...this.nodes, ...this.routers];
    return withFullSudo(
      hosts.map((each) => (text, input) => this.feed(each, text, input)),
      work,
    );
  }

  /** Runs kubectl at the console of a server. */
  kubectl(words: string, server = "cp1"): Promise<string> {
    return this.on(server, `${KUBECTL} ${words}`);
  }

  /** Waits until the clients have had only answers for two seconds, and all nodes and pods are ready. Otherwise throws with evidence. */
  async awaitHealthy(seconds = 150): Promise<void> {
    const until = (host: string, test: string): Promise<string> =>
      this.on(host, `timeout ${seconds} sh <<'END'\nuntil ${test}; do sleep 1; done\nEND`);
    const answered = `awk '$1 >= ${Date.now()} { row = $4 == "ok" ? row + 1 : 0 } END { exit row < 32 }' /var/log/requests.log`;
    const columns = `'custom-columns=:.status.conditions[?(@.type=="Ready")].status'`;
    try {
      await Promise.all(this.nodes.map((node) => until(node, answered)));
      await until(
        "cp1",
        `[ "$(${KUBECTL} get nodes,pods -A --no-headers -o ${columns} | sort -u | xargs)" = True ]`,
      );
    } catch (cause) {
      throw new Error(`The cluster is not healthy.\n${await this.dump()}`, { cause });
    }
  }

  /** Counts the requests that began between that `Date.now()` and now. Waits for those in flight. */
  async requests(sinceMs: number): Promise<RequestCounts> {
    const script = `awk '$1 >= ${sinceMs} && $1 < ${Date.now()} ${SUM}' /var/log/requests.log`;
    await sleep(this.requestMs);
    const ofNodes = this.nodes.map(async (node) =>
      (await this.on(node, script)).split("\n").map((line) => [node, ...line.split(" ")]),
    );
    const rows = (await Promise.all(ofNodes)).flat();
    const count = (kind: string): RequestCount => {
      const of = (label: string) => rows.filter((row) => row[1] === label && row[2] === kind);
      const failures = of("failed").map(
        ([node, , , at, why]) => `${new Date(Number(at)).toISOString()} ${node} ${why}`,
      );
      return {
        sent: of("sum").reduce((sum, row) => sum + Number(row[3]), 0),
        failed: failures.length,
        slowestMs: Math.max(0, ...of("sum").map((row) => Number(row[4]))),
        failures: failures.sort(),
      };
    };
    return { service: count("service"), big: count("big"), dns: count("dns"), api: count("api") };
  }

  /** What explains a failure. It also goes to the log. */
  async dump(): Promise<string> {
    const runs = await Promise.all([
      this.attempt("cp1", `${KUBECTL} get nodes,pods -A -o wide --request-timeout 5s`),
      ...this.nodes.map((node) => this.attempt(node, EVIDENCE)),
    ]);
    return runs.map(({ stdout, stderr }) => stdout + stderr).join("\n");
  }
}

const SUM = `{ sent[$2]++; if ($3 > slowest[$2]) slowest[$2] = $3; if ($4 != "ok") print "failed", $2, $1, $4 }
END { for (kind in sent) print "sum", kind, sent[kind], slowest[kind] + 0 }`;

const EVIDENCE = `uname -n; ip -br address; ip route; ip -6 route
{ journalctl -q -n 20 -u kubelet; tail -n 5 /var/log/requests.log /var/log/pods/*/*/*.log; } | cut -c 1-400`;
