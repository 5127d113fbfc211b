import { describe, expect, it } from "vitest";
import type { Edit } from "#formats/editing/index.js";
import { ask, showEdit } from "../../../test/contract/edits.js";
import { treeOf } from "../../../test/contract/files.js";
import { editIfupdown } from "./edit.js";

const PATH = "h/etc/network/interfaces";

const DEBIAN = `auto eth0
iface eth0 inet static
	address 10.0.0.5
	netmask 255.255.255.0
	broadcast 10.0.0.255
	network 10.0.0.0
	gateway 10.0.0.1
	# to the office
	post-up ip route add 172.16.0.0/12 via 10.0.0.2 dev eth0 || true
	pre-down ip route del 172.16.0.0/12 via 10.0.0.2
	dns-nameservers 10.0.0.1

auto eth1
iface eth1 inet dhcp

auto eth2
iface eth2 inet manual
	up ip addr add 10.3.0.1/24 dev eth2
	up ip link set eth2 mtu 9000
`;

const PROXMOX = `auto vmbr0
iface vmbr0 inet static
        address 10.10.0.4/16
        gateway 10.10.0.1
        bridge-ports eno1
        bridge-stp off
        bridge-fd 0
#uplink
auto vmbr1
iface vmbr1 inet manual
        bridge-ports none`;

function show(text: string, ...edits: readonly Edit[]): readonly string[] {
  return showEdit(editIfupdown, { files: { [PATH]: text }, path: PATH }, edits);
}

describe("editIfupdown", () => {
  it.each([
    {
      name: "changes the netmask of a bare address, its broadcast address and its network, each in its own form",
      text: DEBIAN,
      edits: [ask.length("eth0", "10.0.0.5/24", 16)],
      lines: [
        "-→netmask 255.255.255.0",
        "-→broadcast 10.0.0.255",
        "+→netmask 255.255.0.0",
        "+→broadcast 10.0.255.255",
      ],
    },
    {
      name: "changes a netmask that is written as a number",
      text: "auto e\niface e inet static\n  address  10.0.0.5\n  netmask  24\n",
      edits: [ask.length("e", "10.0.0.5/24", 8)],
      lines: ["-  netmask  24", "+  netmask  8"],
    },
    {
      name: "changes the netmask with the length behind the slash, since ifupdown goes by the netmask",
      text: "auto e\niface e inet static\n\taddress 10.0.0.5/24\n\tnetmask 255.255.255.0\n",
      edits: [ask.length("e", "10.0.0.5/24", 16)],
      lines: [
        "-→address 10.0.0.5/24",
        "-→netmask 255.255.255.0",
        "+→address 10.0.0.5/16",
        "+→netmask 255.255.0.0",
      ],
    },
    {
      name: "changes the length behind the slash",
      text: PROXMOX,
      edits: [ask.length("vmbr0", "10.10.0.4/16", 24)],
      lines: ["-        address 10.10.0.4/16", "+        address 10.10.0.4/24"],
    },
    {
      name: "puts an added address in the place of a removed one",
      text: DEBIAN,
      edits: [ask.add("eth0", "10.0.1.9/24"), ask.remove("eth0", "10.0.0.5/24")],
      lines: [
        "-→address 10.0.0.5",
        "+→address 10.0.1.9",
        "-→broadcast 10.0.0.255",
        "-→network 10.0.0.0",
        "+→broadcast 10.0.1.255",
        "+→network 10.0.1.0",
      ],
    },
    {
      name: "gives Debian's ifupdown a second address in a stanza of its own",
      text: DEBIAN,
      edits: [ask.add("eth0", "10.0.1.9/24")],
      lines: ["+iface eth0 inet static", "+→address 10.0.1.9", "+→netmask 255.255.255.0", "+"],
    },
    {
      name: "gives ifupdown2 a second address behind the first",
      text: PROXMOX,
      edits: [ask.add("vmbr0", "10.20.0.4/16")],
      lines: ["+        address 10.20.0.4/16"],
    },
    {
      name: "changes the MTU of the last IPv4 stanza under ifupdown, which sets one after the other",
      text: "auto e\niface e inet static\n\taddress 10.0.0.5/24\n\tmtu 1500\niface e inet manual\n\tmtu 1400\niface e inet6 manual\n\tmtu 1300\n",
      edits: [ask.mtu("e", 9000)],
      lines: ["-→mtu 1400", "+→mtu 9000"],
    },
    {
      name: "writes an MTU for a bridge that ifupdown2 holds at 1500",
      text: "iface e\n\tmtu 9000\n\nauto vmbr0\niface vmbr0\n\tbridge-ports e\n",
      edits: [ask.mtu("vmbr0", 9000)],
      lines: ["+→mtu 9000"],
    },
    {
      name: "makes a manual stanza static for its first address",
      text: PROXMOX,
      edits: [ask.add("vmbr1", "10.20.0.4/16")],
      lines: ["-iface vmbr1 inet manual", "+iface vmbr1 inet static", "+        address 10.20.0.4/16"],
    },
    {
      name: "takes the stanza of a second address away",
      text: `${DEBIAN}\niface eth0 inet static\n\taddress 10.9.0.5/24\n\n# the end\n`,
      edits: [ask.remove("eth0", "10.9.0.5/24")],
      lines: ["-iface eth0 inet static", "-→address 10.9.0.5/24", "-"],
    },
    {
      name: "makes the stanza of an only address manual",
      text: "auto e\niface e inet static\n\taddress 10.0.0.5\n\tnetmask 255.0.0.0\n\tmtu 1400\n",
      edits: [ask.remove("e", "10.0.0.5/8")],
      lines: ["-iface e inet static", "-→address 10.0.0.5", "-→netmask 255.0.0.0", "+iface e inet manual"],
    },
    {
      name: "changes the gateway that is onlink",
      text: PROXMOX,
      edits: [ask.gateway("vmbr0", "10.10.255.254", true)],
      lines: ["-        gateway 10.10.0.1", "+        gateway 10.10.255.254"],
    },
    {
      name: "writes a default route that is not onlink as a command, since `gateway` means onlink",
      text: PROXMOX,
      edits: [ask.gateway("vmbr0", "10.10.255.254", false)],
      lines: [
        "-        gateway 10.10.0.1",
        "+        up ip route add default via 10.10.255.254 dev vmbr0",
        "+        down ip route del default via 10.10.255.254 dev vmbr0",
      ],
    },
    {
      name: "takes the gateway away",
      text: DEBIAN,
      edits: [ask.gateway("eth0", null)],
      lines: ["-→gateway 10.0.0.1"],
    },
    {
      name: "adds a gateway behind the address",
      text: "auto e\niface e inet static\n\taddress 10.0.0.5/24\n\tmtu 1400\n",
      edits: [ask.gateway("e", "10.0.0.1", true)],
      lines: ["+→gateway 10.0.0.1"],
    },
    {
      name: "adds a route with the keywords of the stanza, and takes it away on the way down",
      text: DEBIAN,
      edits: [ask.routeAdd("192.168.0.0/16 via 10.0.0.3 dev eth0 metric 5 onlink")],
      lines: [
        "+→post-up ip route add 192.168.0.0/16 via 10.0.0.3 dev eth0 metric 5 onlink",
        "+→pre-down ip route del 192.168.0.0/16 via 10.0.0.3 dev eth0 metric 5",
      ],
    },
    {
      name: "changes the next hop of a route on the way up and on the way down",
      text: DEBIAN,
      edits: [
        ask.routeRemove("172.16.0.0/12 via 10.0.0.2 dev eth0"),
        ask.routeAdd("172.16.0.0/12 via 10.0.0.7 dev eth0 onlink"),
      ],
      lines: [
        "-→post-up ip route add 172.16.0.0/12 via 10.0.0.2 dev eth0 || true",
        "-→pre-down ip route del 172.16.0.0/12 via 10.0.0.2",
        "+→post-up ip route add 172.16.0.0/12 via 10.0.0.7 dev eth0 onlink || true",
        "+→pre-down ip route del 172.16.0.0/12 via 10.0.0.7",
      ],
    },
    {
      name: "takes a route away with its line of the way down",
      text: DEBIAN,
      edits: [ask.routeRemove("172.16.0.0/12 via 10.0.0.2 dev eth0")],
      lines: [
        "-→post-up ip route add 172.16.0.0/12 via 10.0.0.2 dev eth0 || true",
        "-→pre-down ip route del 172.16.0.0/12 via 10.0.0.2",
      ],
    },
    {
      name: "replaces a route of net-tools, which has no `onlink`",
      text: "auto e\niface e inet static\n\taddress 10.0.0.5/24\n\tup route add -net 10.0.0.0 netmask 255.0.0.0 gw 10.0.0.2 dev e\n",
      edits: [
        ask.routeRemove("10.0.0.0/8 via 10.0.0.2 dev e"),
        ask.routeAdd("10.0.0.0/8 via 10.9.0.2 dev e onlink"),
      ],
      lines: [
        "-→up route add -net 10.0.0.0 netmask 255.0.0.0 gw 10.0.0.2 dev e",
        "+→up ip route add 10.0.0.0/8 via 10.9.0.2 dev e onlink",
        "+→down ip route del 10.0.0.0/8 via 10.9.0.2 dev e",
      ],
    },
    {
      name: "adds an MTU at the end of a file without a last line break",
      text: PROXMOX,
      edits: [ask.mtu("vmbr1", 9000)],
      lines: ["-        bridge-ports none", "+        bridge-ports none", "+        mtu 9000"],
    },
    {
      name: "keeps the line breaks of DOS",
      text: PROXMOX.replaceAll("\n", "\r\n"),
      edits: [ask.mtu("vmbr0", 9000), ask.length("vmbr0", "10.10.0.4/16", 8)],
      lines: ["-        address 10.10.0.4/16␍", "+        address 10.10.0.4/8␍", "+        mtu 9000␍"],
    },
    {
      name: "changes nothing that is there",
      text: DEBIAN,
      edits: [
        ask.length("eth0", "10.0.0.5/8", 24),
        ask.add("eth0", "10.0.0.5/24"),
        ask.remove("eth0", "10.0.0.6/24"),
        ask.gateway("eth0", "10.0.0.1", true),
        ask.routeAdd("172.16.0.0/12 via 10.0.0.2 dev eth0"),
        ask.mtu("eth2", 9000),
      ],
      lines: [],
    },
    {
      name: "changes an address in the commands that add and delete it",
      text: `${DEBIAN}\tdown ip addr del 10.3.0.1/24 dev $IFACE\n`,
      edits: [ask.length("eth2", "10.3.0.1/24", 16)],
      lines: [
        "-→up ip addr add 10.3.0.1/24 dev eth2",
        "+→up ip addr add 10.3.0.1/16 dev eth2",
        "-→down ip addr del 10.3.0.1/24 dev $IFACE",
        "+→down ip addr del 10.3.0.1/16 dev $IFACE",
      ],
    },
    {
      name: "removes the commands of an address, and no others",
      text: `${DEBIAN}\tdown ip addr del 10.3.0.1/24 dev eth2\n\tdown ip addr del 10.3.0.2/24 dev eth2\n`,
      edits: [ask.remove("eth2", "10.3.0.1/24")],
      lines: ["-→up ip addr add 10.3.0.1/24 dev eth2", "-→down ip addr del 10.3.0.1/24 dev eth2"],
    },
    {
      name: "refuses an address whose line has a second command",
      text: DEBIAN.replace("10.3.0.1/24 dev eth2", "$& && ip link set eth2 up"),
      edits: [ask.mtu("eth0", 1400), ask.length("eth2", "10.3.0.1/24", 16)],
      lines: [
        "Cannot edit `10.3.0.1/16 on eth2` automatically: found a command that sets it (`up`).",
        `${PATH}:18:5`,
        "Add `address 10.3.0.1/16` to a static stanza for `eth2` manually.",
      ],
    },
    {
      name: "refuses an MTU that a command sets",
      text: DEBIAN,
      edits: [ask.mtu("eth2", 1400)],
      lines: [
        "Cannot edit `MTU 1400 of eth2` automatically: found a command that sets it (`up`).",
        `${PATH}:19:5`,
        "Set `mtu 1400` in the stanza for `eth2` manually.",
      ],
    },
    {
      name: "refuses an address for a link of DHCP",
      text: DEBIAN,
      edits: [ask.add("eth1", "10.0.0.7/24")],
      lines: [
        "Cannot edit `10.0.0.7/24 on eth1` automatically: found method `dhcp` on `eth1`.",
        `${PATH}:14:1`,
        "Add `address 10.0.0.7/24` to a static stanza for `eth1` manually.",
      ],
    },
    {
      name: "refuses to take an address away whose stanza holds the gateway",
      text: DEBIAN,
      edits: [ask.remove("eth0", "10.0.0.5/24")],
      lines: [
        "Cannot safely edit `10.0.0.5/24 on eth0`: the edit also changes `route-add` on `eth0`.",
        `${PATH}:3:10`,
        "Remove `10.0.0.5/24` from the configuration of `eth0` manually.",
      ],
    },
    {
      name: "refuses a value that another interface inherits",
      text: "auto a b\niface a inet static\n\taddress 10.0.0.5/24\niface b inet static inherits a\n",
      edits: [ask.length("a", "10.0.0.5/24", 16)],
      lines: [
        "Cannot safely edit `10.0.0.5/16 on a`: the edit also changes `address-add` on `b`.",
        `${PATH}:3:10`,
        "Add `address 10.0.0.5/16` to a static stanza for `a` manually.",
      ],
    },
    {
      name: "refuses a route whose line does more",
      text: "auto e\niface e inet static\n\taddress 10.0.0.5/24\n\tup ip route add 10.1.0.0/16 dev e && ip route add 10.2.0.0/16 dev e\n",
      edits: [ask.routeRemove("10.1.0.0/16 dev e")],
      lines: [
        "Cannot safely edit `10.1.0.0/16 dev e`: the edit cannot be written there.",
        `${PATH}:4:5`,
        "Remove `10.1.0.0/16 dev e` from the interface's configuration manually.",
      ],
    },
    {
      name: "refuses a length of an address that is not there",
      text: DEBIAN,
      edits: [ask.length("eth0", "10.0.0.6/24", 16)],
      lines: [
        "`10.0.0.6/24 on eth0` is not in the config files.",
        "nowhere",
        "Add `address 10.0.0.6/16` to a static stanza for `eth0` manually.",
      ],
    },
    {
      name: "refuses an address that stands twice",
      text: "auto e\niface e inet static\n\taddress 10.0.0.5/24\n\niface e inet static\n\taddress 10.0.0.5/24\n",
      edits: [ask.length("e", "10.0.0.5/24", 16)],
      lines: [
        "`10.0.0.5/24 on e` is set in 2 places. This is the first.",
        `${PATH}:3:10`,
        "Remove the duplicates, then try again.",
      ],
    },
    {
      name: "refuses flags of k3s",
      text: DEBIAN,
      edits: [{ subject: "flannel-backend", link: null, from: null, to: "host-gw" } as const],
      lines: [
        `Cannot set \`flannel-backend\` in \`${PATH}\`: only addresses, routes and MTUs can be edited there.`,
        "nowhere",
        "Set it in the file that has the k3s flags.",
      ],
    },
  ])("$name", ({ text, edits, lines }) => {
    expect(show(text, ...edits)).toEqual(lines);
  });

  it("edits and returns only the sourced file that contains the stanza", () => {
    const files = {
      [PATH]: "source /etc/network/interfaces.d/*\n",
      "h/etc/network/interfaces.d/e": "auto e\niface e inet static\n\taddress 10.0.0.5/24\n",
    };
    expect(showEdit(editIfupdown, { files, path: PATH }, [ask.length("e", "10.0.0.5/24", 16)])).toEqual([
      "-→address 10.0.0.5/24",
      "+→address 10.0.0.5/16",
    ]);
  });

  it("puts a second address after the first one's netmask, which ifupdown2 applies to the last address above it", () => {
    const head = "auto vmbr0\niface vmbr0 inet static\n\taddress 10.0.0.5\n\tnetmask 255.255.255.0\n";
    const tree = treeOf({ [PATH]: `${head}\tgateway 10.0.0.1\n` });
    const text = `${head}\taddress 10.0.0.6/24\n\tgateway 10.0.0.1\n`;
    expect(editIfupdown(tree, PATH, [ask.add("vmbr0", "10.0.0.6/24")])).toEqual({
      ok: true,
      value: [{ path: PATH, text }],
    });
  });

  it("writes a route into the stanza that has the network of its next hop: ifupdown runs the commands of one before the next", () => {
    const first = "auto e\niface e inet static\n\taddress 192.168.1.5/24\n";
    const second = "\niface e inet static\n\taddress 10.10.0.5/16\n";
    const lines = (route: string): string => `\tup ip route add ${route}\n\tdown ip route del ${route}\n`;
    const [near, far] = ["10.20.0.0/16 via 192.168.1.1 dev e", "10.20.0.0/16 via 10.10.0.1 dev e"];
    const text = `${first}${second}${lines(far)}`;
    const edited = { ok: true, value: [{ path: PATH, text }] };
    const added = editIfupdown(treeOf({ [PATH]: first + second }), PATH, [ask.routeAdd(far)]);
    expect(added).toEqual(edited);
    const tree = treeOf({ [PATH]: `${first}${lines(near)}${second}` });
    expect(editIfupdown(tree, PATH, [ask.routeRemove(near), ask.routeAdd(far)])).toEqual(edited);
  });
});
