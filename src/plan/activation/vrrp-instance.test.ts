import { spawnSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import type { Activation } from "#model/index.js";
import { withFiles } from "../../../test/builders/plan-files.js";
import { copyVrrpInstance, removeVrrpInstance, TEST_VRRP_INSTANCE } from "./vrrp-instance.js";

const PAIRS = [
  ["10.0.0.10", "10.1.0.10"],
  ["10.0.0.11", "10.1.0.11"],
] as const;
const OTHERS = "! a brace {\nvrrp_instance db {\n  virtual_ipaddress { 10.0.0.100 }\n}\n";
const script = (net: string, suffix = ""): string =>
  `vrrp_script api${suffix}\n{\n  script "curl https://${net}.11:6443"\n}\n`;
const instance = (net: string, suffix = "", id = 51): string => `vrrp_instance VI${suffix} {
  virtual_router_id ${id}
  unicast_src_ip ${net}.11
  virtual_ipaddress {
    ${net}.10/24 dev eth0 label eth0:1
  }
  track_script { api${suffix} }
}
`;

/** The config that an activation would install; null if it refuses. */
function edited({ save = "" }: Pick<Activation, "save">, config: string): string | null {
  return withFiles({ config }, (cwd) => {
    const line = `SAVED=.; systemctl() { :; }; ${save.replaceAll("/etc/keepalived/keepalived.conf", "config")}; cat new`;
    const { status, stdout } = spawnSync("sh", ["-c", line], { cwd, encoding: "utf8" });
    return status === 0 ? stdout : null;
  });
}

describe("The instance of a virtual IP in keepalived's config", () => {
  it("is copied with its script, new addresses and another router ID, and then removed", () => {
    const [newScript, newInstance] = [script("10.1.0", "_10.1.0.10"), instance("10.1.0", "_10.1.0.10", 152)];
    const both = OTHERS + script("10.0.0") + newScript + instance("10.0.0") + newInstance;
    expect(edited(copyVrrpInstance(PAIRS), OTHERS + script("10.0.0") + instance("10.0.0"))).toBe(both);
    expect(edited(removeVrrpInstance(PAIRS), both)).toBe(OTHERS + newScript + newInstance);
  });

  it("is copied for IPv6, in any spelling", () => {
    const pairs = [
      ["fd00::10", "fd01::10"],
      ["fd00::11", "fd01::11"],
    ] as const;
    const config = (net: string, suffix = "", id = 51): string =>
      (script("@", suffix) + instance("@", suffix, id)).replace("@.11:", "[@.11]:").replaceAll("@.", net);
    const both = edited(copyVrrpInstance(pairs), config("FD00:0::"));
    expect(edited(removeVrrpInstance(pairs), both ?? "")).toBe(config("fd01::", "_fd01..10", 152));
  });

  it("is looked for before the run", () => {
    const test = { save: `set -- 10.0.0.10; ${TEST_VRRP_INSTANCE}; exit` };
    expect([instance("10.0.0"), OTHERS].map((config) => edited(test, config))).toEqual(["", null]);
  });

  it.each([OTHERS, instance("10.0.0").replace("eth0:1", "eth0:1\n    10.0.0.9")])(
    "must exist, and hold no other address (%#)",
    (config) => {
      expect(edited(copyVrrpInstance(PAIRS), config)).toBeNull();
    },
  );
});
