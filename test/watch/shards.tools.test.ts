import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { Browser } from "../report/browser.js";
import { ROOT } from "../repository/root.js";
import { FAULT_KEYS, RULES, ScrapedShards } from "./scraped-shards.js";

interface Dashboard {
  readonly panels: readonly {
    readonly title: string;
    readonly targets: readonly { readonly expr: string }[];
  }[];
  readonly templating: { readonly list: readonly { readonly query: string }[] };
}

const DASHBOARD: Dashboard = JSON.parse(readFileSync(join(ROOT, "deploy", "dashboard.json"), "utf8"));
const QUERIES = DASHBOARD.panels.flatMap(({ title, targets }) =>
  targets.map(
    ({ expr }) => [title, expr.replaceAll("$fleet", "fake").replaceAll("$__rate_interval", "1m")] as const,
  ),
);
const rig = new ScrapedShards();
const panel = (title: string) => rig.values(new Map(QUERIES).get(title) ?? "");
const eventually = <T>(read: () => Promise<T>) => expect.poll(read, { timeout: 120_000, interval: 200 });
let browser: Browser;

beforeAll(async () => {
  // promtool tests how long the rules wait.
  await rig.start({
    size: 90,
    count: 2,
    intervalMs: 2000,
    scrapeMs: 500,
    rules: RULES.replace(/for: \w+/g, "for: 0s"),
  });
  browser = await Browser.start();
  return () => browser.close();
});
afterAll(() => rig.remove());

describe("promtool", () => {
  it.each([
    ["accepts the scrape job and the rules", "check", "config", "deploy/prometheus.yaml"],
    ["finds that the rules fire when they should", "test", "rules", "test/watch/alerts.test.yaml"],
  ])("%s", (_, ...words) => {
    expect(execFileSync("promtool", words, { cwd: ROOT, encoding: "utf8" })).toContain("SUCCESS");
  });
});

describe("Two shards that Prometheus scrapes", () => {
  it("count each host once, and raise no alert", async () => {
    await eventually(() => panel("Hosts answering")).toEqual([90]);
    await eventually(() => panel("Peers reached by the worst host")).toEqual([1, 1]);
    await eventually(() => panel("Holders of the virtual address")).toEqual([1]);
    await eventually(() => rig.values("sum(pointsman_etcd_members)")).toEqual([3]);
    await eventually(() => rig.firing("alertname")).toEqual([]);
  });

  it("show faults in an open page, also after a link in it was followed", async () => {
    const url = `http://127.0.0.1:${rig.ports[1]}/`;
    const text = () => browser.read<string>("document.body.innerText");
    await browser.open(`${url}#summary`);
    await eventually(text).toMatch(/shard 1\/2.*No alerts/s);
    rig.injectFaults();

    await eventually(text).toMatch(/Alerts firing.*cannot reach h6/s);
    await eventually(() => browser.read("document.querySelectorAll('script, form').length")).toBe(0);
    expect([new Set(browser.requests), browser.complaints]).toEqual([new Set([url]), []]);
  });

  it("fire an alert for each fault", async () => {
    await eventually(() => rig.firing("key")).toEqual(FAULT_KEYS);
    await eventually(() => panel("Hosts not answering")).toEqual([1]);
  });

  it.each(QUERIES)("fill the panel %s", async (_, query) => {
    await eventually(async () => (await rig.values(query)).filter(Number.isFinite)).not.toEqual([]);
  });

  it("fill the dashboard's list of fleets", async () => {
    const [, metric = "", label] =
      /^label_values\((.+), (.+)\)$/.exec(DASHBOARD.templating.list[1]?.query ?? "") ?? [];

    expect(await rig.call(`label/${label}/values`, { "match[]": metric })).toEqual(["fake"]);
  });

  it("have every metric that the rules use, and no rule fails", async () => {
    const { groups } = await rig.call<{ groups: { rules: { health: string }[] }[] }>("rules");

    expect(groups[0]?.rules.map(({ health }) => health)).toEqual(RULES.match(/- alert:/g)?.fill("ok"));
    expect(await rig.call("label/__name__/values")).toEqual(
      expect.arrayContaining(RULES.match(/pointsman_\w+/g) ?? []),
    );
  });

  it.each([
    [1, "PointsmanShardMissing"],
    [2, "PointsmanFleetNotWatched"],
  ])("with %i killed fire %s", async (killed, alert) => {
    await rig.shards[killed - 1]?.stop("SIGKILL");

    await eventually(() => rig.firing("alertname")).toContain(alert);
    await eventually(() => panel("Shards missing")).toEqual([killed]);
  });
});
