import { describe, expect, it } from "vitest";
import { prove } from "#commands/index.js";
import { renderPlanFile } from "#plan/file/index.js";
import { planFiles, withFiles } from "../../../test/builders/plan-files.js";

const stanza = (address: string, gateway: string): string =>
  `auto eth0\niface eth0 inet static\n  address ${address}/24\n  gateway ${gateway}\n`;

const HOSTS = `version: 1
name: small
hosts:
  pve: { os: proxmox, configuration: [{ ifupdown: pve }, { proxmox: cluster.fw }] }
  desk: { os: debian, configuration: [{ ifupdown: desk }] }
  nas: { os: debian, configuration: [{ ifupdown: nas }] }
  gw: { role: router, device: { links: { lan: [10.1.0.1/24, 10.2.0.1/24] } } }
segments:
  lan: { ports: [{ host: pve, link: eth0 }, { host: desk, link: eth0 }, { host: nas, link: eth0 }, { host: gw, link: lan }] }
`;

/** Plans the move of some hosts from 10.1.0.0/24 to 10.2.0.0/24. */
function move(moving: readonly string[], fleet: string, management = "") {
  const tree = (name: string, moved: readonly string[]) =>
    Object.entries({
      "cluster.fw": `[OPTIONS]\nenable: 1\n${management}`,
      ...Object.fromEntries(
        ["pve", "desk", "nas"].map((host, place) => {
          const network = moved.includes(host) ? "10.2.0" : "10.1.0";
          return [host, stanza(`${network}.${place + 2}`, `${network}.1`)];
        }),
      ),
    }).map(([path, text]) => [`${name}/${path}`, text]);
  const files = Object.fromEntries([...tree("before", []), ...tree("after", moving)]);
  return planFiles({ ...files, "pointsman.yaml": `${HOSTS}${fleet}` }, "live");
}

const OPERATOR = "operator: desk\n";
const PING = "[RULES]\nIN ACCEPT -p icmp\n";
const BOTH = `${PING}[IPSET management]\n10.1.0.0/24\n10.2.0.0/24\n`;
const SSH = { from: "desk", to: "10.1.0.2", port: { number: 22 } };

describe("SSH to a node of Proxmox VE", () => {
  it("is lost when the operator leaves the network that the daemon cached, and loading new rules first is not advised", () => {
    const { outcome, caveats } = move(["pve", "desk", "nas"], OPERATOR, PING);
    expect(outcome).toMatchObject({ kind: "refused", broken: [SSH] });
    expect(caveats.map(({ message }) => message).join()).toContain("SSH from `desk` to `10.1.0.2`");
  });

  it("is lost at the daemon's next start when the node alone moves", () => {
    expect(move(["pve"], OPERATOR, PING).outcome).toMatchObject({
      kind: "refused",
      why: expect.stringContaining("next reload or boot"),
      broken: [SSH],
    });
  });

  it("is kept where `management` has both networks", () => {
    expect(move(["pve", "desk", "nas"], OPERATOR, BOTH).outcome.kind).toBe("proved");
  });

  it("may break if an invariant allows it", () => {
    const freed = `${OPERATOR}invariants: [{ flow: { from: desk, to: pve }, expect: free, why: console }]\n`;
    expect(move(["pve"], freed, PING).outcome.kind).toBe("proved");
  });
});

describe("Without an operator", () => {
  it("a host that no other one could log in to is refused", () => {
    expect(move(["pve", "desk", "nas"], "", PING).outcome).toMatchObject({
      kind: "refused",
      broken: [SSH, { from: "nas" }],
    });
  });

  it("SSH that breaks for some hosts is listed under the plan", () => {
    const { outcome, caveats } = move(["desk"], "", PING);
    expect(outcome.kind).toBe("proved");
    expect(caveats.map(({ message }) => message).join()).toContain("works now: `desk` to `10.1.0.2`.");
  });

  it("`prove` finds the same broken SSH", () => {
    const { file } = move(["desk"], "", PING);
    const text = file === null ? "" : renderPlanFile(file);
    const proved = withFiles({ "plan.json": text }, (folder) => prove(`${folder}/plan.json`));
    expect(proved.ok && proved.value.caveats).toContainEqual({
      kind: "rules",
      message: expect.stringContaining("`desk` to `10.1.0.2`"),
    });
  });
});
