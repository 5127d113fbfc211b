import { expect, it } from "vitest";
import { on, planSite } from "../../test/builders/switch-sites.js";

const SPARE = "iface eth1 inet static\n  address 10.2.0.1/24\n  dns-nameservers 10.2.0.53\n";

it.each([
  [
    "named if a proved line starts its interface",
    `auto eth1\n${SPARE}`,
    [expect.stringContaining("10.2.0.53")],
  ],
  ["not named while its interface stays down", `  mtu 1400\n${SPARE}`, []],
])("A DNS server is %s", (_, added, messages) => {
  const { caveats = [] } = planSite({
    hosts: [1],
    second: "san",
    before: (host) => on("eth0", 1, host) + SPARE,
    after: (host) => on("eth0", 1, host) + added,
  });
  expect(caveats.filter(({ kind }) => kind === "dns").map(({ message }) => message)).toEqual(messages);
});
