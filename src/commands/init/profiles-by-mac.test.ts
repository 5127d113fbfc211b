import { expect, it } from "vitest";
import { writeSite } from "../../../test/builders/written-site.js";

const FOLDER = "desk/etc/NetworkManager/system-connections";

function profile(number: number, more = ""): string {
  return `[connection]\nid=p${number}\ntype=ethernet\n${more}\n[ipv4]\nmethod=manual\nroute-metric=10${number}\naddress1=10.0.${number}.31/24\n`;
}
const byMac = (number: number): string =>
  profile(number, `[ethernet]\nmac-address=52:54:00:00:00:A${number}`);

it.each([
  ["alone", [byMac(0)]],
  ["beside another", [byMac(0), byMac(1)]],
  ["beside one that names its NIC", [profile(0, "interface-name=eth0"), byMac(1)]],
])("init gives a NIC to a profile that matches by MAC address, %s", async (_, profiles) => {
  const { run, check } = writeSite(
    Object.fromEntries(profiles.map((text, number) => [`${FOLDER}/p${number}.nmconnection`, text])),
  );
  const { code, stdout } = await run("init");
  expect(code).toBe(0);
  for (const number of profiles.keys()) expect(stdout).toContain(`10.0.${number}.31/24`);
  expect(stdout).toContain("Guessed NIC names");
  expect(await check()).toEqual([]);
});

it("init gives a NIC to a profile that fits any", async () => {
  const { run, check } = writeSite({ [`${FOLDER}/any.nmconnection`]: profile(0) });
  const { code, stdout } = await run("init");
  expect([code, stdout]).toEqual([0, expect.stringContaining("10.0.0.31/24")]);
  expect(await check()).toEqual([]);
});
