import { expect } from "vitest";
import { SPEAKER } from "../incident-lab/outage.js";
import { APPLY, type Job, type Operator } from "./operator.js";

const ROUTE = "hosts: role=node, routes: { add: [10.20.0.0/16 via 10.7.0.2] }";

/** The node that answers ARP for the others, its NIC and their addresses. */
type Impostor = readonly [host: string, link: string, addresses: string];

const IN_OFFICE: Impostor = ["a1", "eth0", "10.7.0.12 10.7.0.13"];

/** Job 17, for either site. */
export function endIncident(impostor: Impostor): Job {
  return {
    number: 17,
    title: "end the incident: a node answers ARP for others",
    isLasting: true,
    run: async (ops) => {
      await answerArp(ops, impostor);
      const text = await ops.site.sh("pointsman diagnose --fix-out plan.json");
      await ops.finish(`${/pointsman apply .*$/.exec(text)?.[0]} --yes --log-watch 0`);
      await ops.sees("systemctl is-active speaker || :", /^(?:inactive|failed)$/, [impostor[0]]);
    },
  };
}

/** Job 18, for either site: stop k3s, change all nodes, start it again. */
export function stopAndChange(route: string): Job {
  return {
    number: 18,
    title: "a change with the cluster stopped, and its rollback",
    run: async (ops) => {
      const text = await ops.change(
        [`hosts: role=node, routes: { add: [10.20.0.0/16 ${route}] }`],
        "--strategy full-stop",
        "--log-watch 5",
      );
      expect(text).toContain("No etcd errors in the service logs");
      await ops.sees("ip route show 10.20.0.0/16", "via");
      await ops.site.sh("git diff --stat --exit-code -- . ':!snapshots'", 1);
      await ops.findsClean();
      await ops.rollBack();
      await ops.sees("ip route show 10.20.0.0/16", /^$/);
      await ops.site.sh("git diff --exit-code");
    },
  };
}

/** The jobs in which something goes wrong in the office. */
export const TROUBLE_JOBS: readonly Job[] = [
  endIncident(IN_OFFICE),
  stopAndChange("via 10.7.0.2"),
  {
    number: 19,
    title: "`watch` a fault, `report` a run",
    isLasting: true,
    run: async (ops) => {
      await ops.change([ROUTE]);
      const report = await ops.site.sh("pointsman report --run --brief");
      expect(report).toContain("10.20.0.0/16");
      expect(report.split("\n").length).toBeLessThan(100);
      const watch = ops.site.sh(
        signalAt("pointsman watch --no-listen --interval 2s", "02:00:00:07:00:14", "TERM"),
      );
      const fault = ops.site.sh(waitFor(".")).then(() => answerArp(ops, IN_OFFICE));
      expect((await Promise.all([watch, fault]))[0]).toContain("02:00:00:07:00:14");
      await ops.site.on("a1", "systemctl stop speaker");
      for (const host of [...ops.site.nodes, "hv", "router"])
        await ops.site.on(host, "ip neigh flush to 10.7.0.0/24");
    },
  },
  {
    number: 20,
    title: "Ctrl-C and `kill -9` during `apply`",
    run: async (ops) => {
      await ops.plan([ROUTE]);
      expect(await ops.finish(signalAt(APPLY, "Phase 1: applied", "INT"))).toMatch(/pointsman\s+abort/);
      await ops.rollBack();
      await ops.site.sh(signalAt(APPLY, "Phase 1: applied", "KILL"), 137);
      const resumed = await ops.finish("pointsman resume --yes");
      await ops.sees("ip route show 10.20.0.0/16", "via 10.7.0.2 ");
      // Without `--sync`, the last line has the command.
      await ops.findsClean();
      await ops.site.sh(/`(pointsman sync .*)`\.$/.exec(resumed)?.[1] ?? "false");
      expect(await ops.site.sh("git diff hosts")).toContain("10.20.0.0/16");
    },
  },
];

/** A script that sends a signal to a command once that has printed a text. */
function signalAt(command: string, text: string, signal: string): string {
  return `${command} >.git/out 2>&1 & ${waitFor(`${text}\\|^Error:`)}; kill -${signal} $!; wait $!; code=$?; cat .git/out; rm .git/out; exit $code`;
}

function waitFor(text: string): string {
  return `timeout 60 sh -c 'until grep -qs "${text}" .git/out; do sleep 0.05; done'`;
}

async function answerArp({ site }: Operator, [host, link, addresses]: Impostor): Promise<void> {
  await site.on(
    host,
    `cat >/opt/speaker.py <<'END'\n${SPEAKER.replace("enp1s0", link)}\nEND\nsystemd-run --unit speaker python3 /opt/speaker.py ${addresses} && sleep 3`,
  );
}
