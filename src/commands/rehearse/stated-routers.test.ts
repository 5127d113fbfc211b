import { describe, expect, it } from "vitest";
import { planChangeFile } from "../../../test/builders/plan-change-file.js";
import { specifyNamespaces } from "../lab/specify.js";
import { withStatedRouters } from "./stated-routers.js";

const ROUTER = "router-10.30.0.254";

const FILES = {
  "pointsman.yaml":
    "version: 1\nname: shop\nhosts:\n  n1: { role: node, os: debian, configuration: [{ networkd: n1.network }] }\nsegments:\n  lan: { ports: [{ host: n1, link: eth0 }] }\n",
  "n1.network": "[Match]\nName=eth0\n[Network]\nAddress=10.30.0.11/24\nGateway=10.30.0.1\n",
  "change.yaml":
    "version: 1\nchanges:\n  - { hosts: n1, gateway: 10.30.0.254 }\nrouters:\n  10.30.0.254: { forwards: [default] }\n",
};

describe("The replica of a fleet file", () => {
  it("gets the routers that only the change file states, each once and on its segment", () => {
    const planned = planChangeFile(FILES);
    if (typeof planned === "string") throw new Error(planned);
    const start = planned.change.before.snapshot;
    const whole = specifyNamespaces(start, { name: "twin", operator: null });
    if (!whole.ok) throw new Error(whole.error);
    const { hosts, segments } = whole.value;
    const ofFleet = {
      ...whole.value,
      hosts: hosts.filter(({ id }) => id !== ROUTER),
      segments: segments.map((each) => ({
        ...each,
        ports: each.ports.filter(({ host }) => host !== ROUTER),
      })),
    };
    expect(hosts.map(({ id }) => id)).toEqual(["n1", ROUTER]);
    expect(withStatedRouters(ofFleet, start)).toEqual(whole);
    expect(withStatedRouters(whole.value, start)).toEqual(whole);
  });
});
