import { expect, it } from "vitest";
import { compareStates, type HostState } from "./host-state.js";

function withBond(attributes: Record<string, unknown>, rest: object = {}): HostState {
  const link = {
    ifname: "bond0",
    addr_info: [],
    linkinfo: { info_kind: "bond", info_data: attributes },
    ...rest,
  };
  return { links: [link], routes: [], rules: [], vlans: [], sysctls: {} };
}

it("An attribute unknown to the checker counts.", () => {
  expect(compareStates(withBond({ new_option: 0 }), withBond({ new_option: 1 }))).toEqual([
    { fact: "link bond0 info_data.new_option", found: "0", wanted: "1" },
  ]);
});

it("Attributes that the kernel numbers or elects by itself do not count.", () => {
  const found = withBond({ active_slave: "eth0" }, { ifindex: 7, flags: ["UP", "LOWER_UP"] });
  const wanted = withBond({ active_slave: "eth1" }, { ifindex: 9, flags: ["NO-CARRIER", "UP"] });
  expect(compareStates(found, wanted)).toEqual([]);
});

it("A missing link is one difference.", () => {
  const wanted = withBond({ miimon: 100 });
  expect(compareStates({ ...wanted, links: [] }, wanted)).toEqual([
    { fact: "link bond0", found: undefined, wanted: "there" },
  ]);
});

it("Which port of a bond is promiscuous does not count, but whether one is.", () => {
  const withPorts = (...counts: readonly number[]): HostState => ({
    ...withBond({}),
    links: counts.map((promiscuity, index) => ({
      ...{ ifname: `eth${index}`, master: "bond0", promiscuity, addr_info: [] },
      linkinfo: { info_slave_kind: "bond" },
    })),
  });
  expect(compareStates(withPorts(1, 0), withPorts(0, 1))).toEqual([]);
  expect(compareStates(withPorts(0, 0), withPorts(0, 1)).map(({ fact }) => fact)).toEqual([
    "link eth0 promiscuity",
    "link eth1 promiscuity",
  ]);
});
