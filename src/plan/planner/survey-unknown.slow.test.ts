import { expect, it } from "vitest";
import { guardedStepsOf } from "#plan/file/index.js";
import { type Files, planFiles } from "../../../test/builders/plan-files.js";
import { lanStanzas, onBothSides, smallSite } from "../../../test/builders/small-site.js";

const LAN = "[Match]\nName=e0\n[Network]\nAddress=10.0.0.5/24\nAddress=fd00::5/64\nGateway=10.0.0.1\n";
const SECOND = "[Match]\nName=e1\n[Network]\nLinkLocalAddressing=no\n";
const UNITS = "h/etc/systemd/network";
const SWITCH = `auto br0\niface br0 inet static\naddress 10.0.0.5/24\ngateway 10.0.0.1\novs_type OVSBridge\novs_ports e0
auto e0\niface e0 inet manual\novs_type OVSPort\novs_bridge br0\n`;

const MACVLAN: Files = {
  ...smallSite("networkd", LAN, `${LAN}MACVLAN=shim\n`),
  ...onBothSides({ [`${UNITS}/shim.netdev`]: "[NetDev]\nName=shim\nKind=macvlan\n[MACVLAN]\nMode=bridge\n" }),
  [`before/${UNITS}/e1.network`]: `${SECOND}MACVLAN=shim\n`,
  [`after/${UNITS}/e1.network`]: SECOND,
};

function withoutGateway(files: Files): Files {
  return Object.fromEntries(
    Object.entries(files).map(([path, text]) => [
      path,
      path.startsWith("after/h/") ? text.replace(/^gateway.*\n/im, "") : text,
    ]),
  );
}

it.each<[string, Files]>([
  ["moving a macvlan", MACVLAN],
  [
    "a new VRF",
    smallSite("ifupdown", lanStanzas(5), lanStanzas(5, "auto blue", "iface blue", "vrf-table 1010")),
  ],
  ["another port of Open vSwitch", smallSite("ifupdown", SWITCH, SWITCH.replaceAll("e0", "e1"))],
])("The planner has no command for %s, which can be guarded unless the target is harmful", (_, files) => {
  expect(planFiles(files)).toMatchObject({ outcome: { kind: "unknown" }, isGuardable: true });
  expect(planFiles(files, "auto", true).outcome.kind).toBe("guarded");
  expect(planFiles(withoutGateway(files), "auto", true).outcome.kind).toBe("refused");
});

it("A macvlan that moves is deleted in both directions, so that networkd creates it again", () => {
  const { file } = planFiles(MACVLAN, "auto", true);
  const deletes = expect.stringContaining("ip link del dev shim");
  expect(file && guardedStepsOf(file)).toMatchObject([
    { activations: [{ activate: deletes, undo: deletes }] },
  ]);
});
