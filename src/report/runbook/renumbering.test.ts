import { describe, expect, it } from "vitest";
import { planFiles } from "../../../test/plan-files.js";
import { renumberedCluster } from "../../../test/renumbered-cluster.js";
import { renderRunbook } from "./render-runbook.js";

const { file } = planFiles(renumberedCluster({ servers: 3, agents: 0, backend: "none" }));
const [introduction = "", ...phases] = (file === null ? "" : renderRunbook(file)).split(/^### Phase .*$/m);

describe("The runbook for other addresses of k3s servers", () => {
  it("puts the script for etcd on each server before the first phase", () => {
    expect(introduction.match(/tee \/root\/etcd-member/g)).toHaveLength(3);
  });

  it("has a server's files written for its second restart, not for the first", () => {
    expect([introduction, ...phases].map((part) => part.includes("`s1.yaml`")).indexOf(true)).toBe(5);
  });

  it("lets no host take an address back by itself that k3s may have been started with", () => {
    const [add = "", ...turns] = phases.slice(3, 8);
    expect(add).toMatch(/sleep 900[\s\S]*Then tell the hosts to keep this step/);
    expect(turns.join()).not.toContain("way-back");
  });
});
