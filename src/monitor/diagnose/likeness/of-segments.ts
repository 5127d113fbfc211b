import { IDEA, near, type Profiles } from "./profile.js";

const { arp, both, changed, clone, dhcp, failover, gone, ip, links, restart, same, sometimes, vip, vrrp } =
  IDEA;
const MAC = /\bMACs?\b|hardware address/i;
const ANSWERS = /answer\w*|repl(?:y|ies|ied)|respon\w+/i;

/** Faults of who has which address on one segment. */
export const OF_SEGMENTS: Profiles = {
  "arp-answered-by-all-nodes": {
    needs: IDEA.cluster,
    says: "Every node has the address on a link of its own, and answers ARP for it unless `arp_ignore` (`strictARP`) is set.",
    words:
      "arp arping answer respon repl every all nodes ipvs dummy metallb loadbalancer external mac noarp duplicate",
    marks: [
      /kube-ipvs0|\bipvs\b|strict-?ARP|kube-dummy-if|nodelocal\w*|dummy (?:link|interface|device)|\bLVS\b|real ?servers?/i,
      near(both, /(?:nodes?|hosts?|workers?|servers?) (?:\w+ )?(?:answer|repl|respon)\w*|responses|replies/),
      near(arp, ANSWERS),
    ],
    hints: [vip, /\b(?:every|all|each) (?:the )?(?:node|host|worker)s?\b|cluster ?IP/i, sometimes],
  },
  "arp-flux-same-subnet": {
    says: "Links of one host are in the same subnet. Each answers ARP for the other's address, unless `arp_ignore` is set.",
    words:
      "arp arping nic nics interface interfaces subnet mac eth1 eno2 both second answer repl multihomed wlan",
    marks: [
      near(same, /subnet|network|segment|\bLAN|switch|VLAN/),
      /arp_(?:filter|ignore|announce)|flip.?flop/i,
    ],
    hints: [links, arp, MAC, /wrong (?:interface|NIC|MAC)|unplug\w*/i],
  },
  "duplicate-machine-id": {
    says: "Cloned hosts have the same `/etc/machine-id`, from which their DHCP client identifier (DUID) and made-up Ethernet addresses come.",
    words:
      "dhcp lease same identical clone template image vms machines ip assigned receive networkd netplan mac duplicate",
    marks: [
      /machine.?id|\bDUID\b|client.?id\w*|dhcp-identifier|00:02:00:00:ab:11/i,
      near(same, ip),
      near(same, MAC),
    ],
    hints: [clone, dhcp, /networkd|netplan|cloud-init/i],
  },
  "duplicate-node-identity": {
    needs: IDEA.cluster,
    says: "Two nodes have the same hostname, node name or UUID, so the cluster takes them for one.",
    words:
      "hostname name uuid unique duplicate ourself myself identity clone join register nodes peer weave localhost identical password rejected",
    marks: [
      near(same, /host ?names?|node.?names?|uuid|\bnames?\b/),
      /only (?:one|1|the \w+) (?:node|record|entry|worker)|node password rejected|product_uuid|name collision|already exists in the cluster/i,
    ],
    hints: [/\bhostname\b|\buname\b/i, /\bjoin\w*/i, /get nodes?\b/i, clone, /replac\w+|overwrit\w+/i],
  },
  "vip-on-two-hosts": {
    needs: vip,
    says: "Two hosts hold the virtual address (VIP) at once: the former leader has not given it up.",
    words:
      "vip both two leader master split simultaneous duplicate kube-vip keepalived metallb announc hold release lease conflict",
    marks: [
      near(
        vip,
        /(?:both|two|2|all|several|multiple) (?:\w+ )?(?:nodes|hosts|servers|masters)|still (?:has|holds|on)|not (?:been )?(?:remov|releas|delet)\w+|remains|keeps/,
      ),
      /still (?:up|there|assigned|configured|bound)|(?:up|present) on both/i,
      /split.?brain|(?:old|former|previous) (?:leader|master|holder)/i,
      /holds? .{0,40}(?:lock|lease)/i,
    ],
    hints: [vip, failover, /plug\w*|cable|partition|reconnect\w*|came back/i, sometimes],
  },
  "vip-not-on-announcing-node": {
    needs: vip,
    says: "The node that leads, and announces the virtual address (VIP), does not have it on its link.",
    words:
      "vip master leader missing removed gone down lost listed configured keepalived kube-vip speaker announc still restart link",
    marks: [
      near(
        vip,
        /(?:on )?no node|missing|gone|lost|disappear\w*|has not|is not|does not|n't|not (?:on|assigned|configured|present|restored|re-?added)/,
      ),
      /(?:still|stays|remains|goes on as) (?:the |in )?(?:leader|master)|no failover|not (?:take|fail) ?over|keeps (?:sending|announcing)/i,
    ],
    hints: [
      vip,
      /Broadcasting ARP|gratuitous|announc\w+/i,
      /down and up|ifdown|\bdown\b|netplan apply|nmcli/i,
    ],
  },
  "stale-neighbour-after-failover": {
    says: "The address has moved, and a neighbour's stale ARP entry leads to its former holder until it expires.",
    words:
      "arp cache failover garp gratuitous mac old client vip minutes switch router moved expire neigh restarted recover",
    marks: [
      /gratuitous|\bGARP\b|(?:arp|neighbou?r) (?:cache|table|entr\w+)|stale (?:arp|mac|neigh)/i,
      near(/old|stale|previous|former|deleted|wrong/, MAC),
      /(?:after|until|for|takes?) (?:about |up to |some |a few |several )?\d* ?(?:minutes|hours?)|at first/i,
    ],
    hints: [failover, vip, near(changed, /host|node|pod|server/), arp],
  },
  "vrrp-blocked": {
    needs: vrrp,
    says: "VRRP's advertisements (IP protocol 112, multicast to `224.0.0.18`) are blocked between the routers, so each becomes MASTER.",
    words:
      "keepalived vrrp master both multicast unicast advert firewall backup split brain aws openstack cloud",
    marks: [
      near(both, /\bmasters?\b/),
      /security group|firewall\w*|multicast|224\.0\.0\.18|\bIGMP|\bufw\b|iptables|proto(?:col)? 112/i,
    ],
    hints: [vrrp, /Entering MASTER|advert\w*/i, /\bBACKUP\b/i],
  },
  "vrid-collision": {
    needs: vrrp,
    says: "Another VRRP group on the segment uses the same VRID (`virtual_router_id`).",
    words: "keepalived vrrp vrid virtual_router_id bogus advert another second same password auth ignoring",
    marks: [
      /bogus VRRP|invalid passwd|(?:wrong|invalid) (?:VRRP version|auth\w*|ip number)|associated with VRID|mismatch\w* .{0,20}advert/i,
      near(/second|another|two|other|separate|multiple/, /clusters?|pairs?|groups?|environments?/),
    ],
    hints: [vrrp, /\bVRID\b|virtual_router_id/i],
  },
  "l2-loop-mac-flap": {
    says: "Frames go round in a loop between bridges or switches, which learn one Ethernet address at several ports.",
    words: "loop stp storm broadcast flood flap switch bridge bond lacp ports cable mac duplicate own",
    marks: [
      /\bstorm\w*|\bflood\w*|blink\w*|(?:network|LAN)[ -]wide|(?:whole|entire) (?:network|LAN)|\bflap\w*|DUP!/i,
      /spanning.tree|\bR?STP\b|\bBPDU|topology change|\bloop(?:s|ed)?\b/i,
      near(both, /same (?:\w+ )?(?:switch|bridge)/),
    ],
    hints: [/\bswitch\w*|\bbr-?\w+|\bvmbr\d|\bbond\w*|\bmesh\b/i, /unplug\w*|cables?/i],
  },
  "vlan-tag-mismatch": {
    needs: /VLAN|802\.1Q|tagged/i,
    says: "The ends of a port do not agree on whether a VLAN is tagged or native (untagged).",
    words: "vlan vlans tag trunk switch port native pvid vid access bridge",
    marks: [/\b(?:un)?tagged\b|\bnative\b|\bPVID\b|\btrunk\w*|access port|802\.1Q|vlan.(?:aware|filtering)/i],
    hints: [/\bVLAN ?\d*/i, /\bswitch\w*|\bvmbr\d/i, near(dhcp, gone)],
  },
  "wrong-prefix-length": {
    says: "A link has another prefix length (netmask) than its network, so the host errs about who is its neighbour.",
    words: "netmask mask prefix cidr subnet 255.255.255.255 255.0.0.0 255.255.0.0 static lan neighbo",
    marks: [
      near(
        /wrong|instead of|different|should be|without|missing|but/,
        /netmask|subnet mask|prefix(?: length)?|\/(?:8|16|2\d|32)\b/,
      ),
      /\d\/\d+"?, ?"?(?:\d+\.){3}\d+"?\]|\binet (?:10\.\S+\/8|\S+\/32)\b|255\.0\.0\.0|addr\w*.{0,8}(?:\d+\.){3}\d+\/32/i,
    ],
    hints: [
      /static\w*|netmask|ip.?addresses/i,
      /\b(?:only|except|some|one) .{0,30}(?:nodes?|hosts?)\b/i,
      /same (?:subnet|LAN|network)/i,
    ],
  },
  "node-ip-changed": {
    needs: IDEA.cluster,
    unless: /(?:not|never|n't) (?:been )?changed?|unchanged/i,
    says: "The node's address has changed, and the cluster's certificates, members or files still name the old one.",
    words:
      "changed change old new previous location moved laptop dhcp reboot certificate x509 bind address network wifi static",
    marks: [
      near(changed, ip),
      /cannot assign requested address|certificate is valid for|failed to find interface/i,
    ],
    hints: [
      restart,
      dhcp,
      /api.?server|:1?6443\b|kubelet|:19001\b/i,
      /multipass|hyper-v|laptop|wi-?fi|\bWSL/i,
    ],
  },
};
