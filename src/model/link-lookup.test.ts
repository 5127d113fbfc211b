import { expect, it } from "vitest";
import { ipv4 } from "#model/ip/index.js";
import { linkName } from "./identifiers.js";
import { addressesOfLink, linkOf, portsOfLink, vlansOfLink } from "./link-lookup.js";
import { operation } from "./operation.js";

it.each([4, 100])("Links and addresses are found in their order among %i of them.", (length) => {
  const [even, odd, none] = [linkName("even"), linkName("odd"), linkName("none")];
  const links = Array.from({ length }, (_, id) =>
    operation.link({
      name: linkName(`v${id}`),
      type: { kind: "vlan", id, lower: id % 2 === 0 ? even : odd },
      master: id < 2 ? even : null,
    }),
  );
  const addresses = links.map((_, id) =>
    operation.address({ link: id < 3 ? even : odd, ip: ipv4(id), length: 8 }),
  );
  expect(linkOf({ links }, linkName("v3"))).toBe(links[3]);
  expect(linkOf({ links }, none)).toBeNull();
  expect(portsOfLink({ links }, even)).toEqual(links.slice(0, 2));
  expect(vlansOfLink({ links }, odd)).toEqual(links.filter((_, id) => id % 2 === 1));
  expect(addressesOfLink({ addresses }, even)).toEqual(addresses.slice(0, 3));
  expect(addressesOfLink({ addresses }, none)).toEqual([]);
});
