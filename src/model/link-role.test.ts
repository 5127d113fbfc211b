import { describe, expect, it } from "vitest";
import { isClusterLink } from "#model/nodes/index.js";
import { linkName } from "./identifiers.js";
import type { Link } from "./link.js";
import {
  hasRole,
  isContainerNetworkLink,
  isMadeByVpn,
  isTransientLink,
  mayHaveRole,
  roleOfLink,
} from "./link-role.js";
import { operation } from "./operation.js";
import { ownerOfLink } from "./owners/owner.js";

function link(name: string): Link {
  return operation.link({ name: linkName(name), type: { kind: "ethernet" } });
}

describe("The role of an interface", () => {
  it.each([
    ["pod", "cali0123456789a lxc_health eni0123456789a azv0123456789a gke0123456789a"],
    ["veth", "veth0 veth12ab34cd"],
    ["pod-bridge", "cni0 kube-bridge"],
    ["pod-gateway", "flannel.1 flannel-wg flannel0 tunl0 vxlan.calico wireguard.cali cilium_host"],
    ["pod-tunnel", "cilium_vxlan cilium_wg0 genev_sys_6081 vxlan-v6.calico"],
    ["cni", "cilium_net bpfin.cali antrea-gw0 ovn-k8s-mp0 weave"],
    ["service", "kube-ipvs0 nodelocaldns"],
    ["container-bridge", "docker0 docker_gwbridge br-0123456789ab podman0 cni-podman0"],
    ["guest", "tap100i0 tapab12cd34-5e veth100i0 fwpr100p0 vnet3 macvtap0 vif3.0"],
    ["guest-firewall", "fwbr100i0 fwln100i0"],
    ["guest-bridge", "virbr0 lxcbr0 lxdbr0 incusbr0"],
    ["mesh-vpn", "tailscale0 ztabcdefgh nebula1 wt0"],
    ["vpn", "wg0 tun0 ppp0 nordlynx"],
    ["fallback", "sit0 ip6tnl0 ifb0"],
  ] as const)("is %s for %s", (role, names) => {
    expect(names.split(" ").filter((name) => !hasRole(name, role))).toEqual([]);
  });

  it.each(["eth0", "eni1np1", "vmbr0", "br-lan", "kube-lan", "cnic0"])("is unknown for %s", (name) => {
    expect(roleOfLink(name)).toBeNull();
  });

  it.each(["guest0", "vm-100", "vb-web", "ve-web", "ct1", "tap_vpn"])("may be a guest's for %s", (name) => {
    expect([mayHaveRole(name, "guest"), isTransientLink(name)]).toEqual([true, false]);
  });

  it.each(["lxcbr0", "cbr0", "ovn0", "dockerlan", "kube-lan", "veth100i0"])(
    "does not hide %s among the pods",
    (name) => {
      expect([isClusterLink(link(name)), isContainerNetworkLink(name)]).toEqual([false, false]);
    },
  );

  it.each([
    ["pod network", "flannel.1 cni0 cali0123456789a lxc_health cilium_net kube-ipvs0"],
    ["containers", "docker0 podman0 veth12ab34cd"],
    ["VPN", "tailscale0 nordlynx"],
    [null, "cali1 veth0 eni0123456789a cni-podman0 tap100i0 virbr0 zt0"],
  ])("gives the owner %s to %s", (owner, names) => {
    expect(names.split(" ").filter((name) => ownerOfLink(link(name)) !== owner)).toEqual([]);
  });
});

it("A VPN may create its interface although the files name that of another VPN", () => {
  const host = { links: [link("tailscale0")] };
  expect(isMadeByVpn(host, "nebula1")).toBe(true);
  expect(isMadeByVpn(host, "tailscale1")).toBe(false);
});
