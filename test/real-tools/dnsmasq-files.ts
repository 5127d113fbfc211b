import * as fc from "fast-check";

/** The server has `eth0` with 10.0.0.1/24 and `eth1` with 10.0.1.1/24; each client asks in the network of its number. */
export const CLIENTS = [1, 2, 3].map((number) => ({
  mac: `52:54:00:00:00:0${number}`,
  name: `n${number}`,
  network: number === 3 ? 1 : 0,
}));

const tag = fc.constantFrom("net0", "net1", "a", "b", "known", "net0", "net1", "a", "known", "eth0", "efi");
const needs = fc
  .array(fc.tuple(fc.constantFrom("tag:", "tag:", "tag:", "tag:!"), tag), { maxLength: 2 })
  .map((all) => all.map((each) => `${each.join("")},`).join(""));

function range(network: number): fc.Arbitrary<string> {
  const net = `10.0.${network}`;
  return fc
    .tuple(
      fc.constantFrom(
        "",
        `set:net${network},`,
        `net${network},`,
        `eth${network},`,
        `tag:eth${network},`,
        `tag:eth${network},set:net${network},`,
      ),
      fc.constantFrom(
        `${net}.100,${net}.199`,
        `${net}.199,${net}.100`,
        `${net}.0,static`,
        `${net}.5,${net}.99`,
      ),
      fc.constantFrom("", ",12h", ",255.255.255.0", ",255.255.255.0,infinite"),
    )
    .map((parts) => `dhcp-range=${parts.join("")}`);
}

const host = fc
  .tuple(fc.constantFrom(...CLIENTS), fc.integer({ min: 10, max: 99 }))
  .chain(([{ mac, name, network }, last]) =>
    fc
      .tuple(
        fc.constantFrom(
          mac,
          mac,
          mac.replaceAll(":0", ":"),
          `${mac},${name}`,
          name,
          `52:54:00:00:01:01,${mac}`,
          `${mac},id:*`,
        ),
        fc.constantFrom("", "", ",set:a", ",set:a,set:b", ",net:b", ",tag:eth0", ",tag:!eth0"),
        fc.constantFrom(
          ...Array<string>(8).fill(`,10.0.${network}.${last}`),
          `,10.0.${1 - network}.${last}`,
          ",ignore",
          "",
        ),
        fc.constantFrom("", ",infinite", ", 45m # a node"),
      )
      .map((parts) => `dhcp-host=${parts.join("")}`),
  );

const option = fc
  .tuple(
    fc.constantFrom("dhcp-option=", "dhcp-option-force=", "dhcp-option = "),
    needs,
    fc.constantFrom(
      "3,10.0.0.2",
      "option:router,10.0.0.3",
      "3,10.0.0.4,10.0.0.5",
      "3",
      "3,0.0.0.0",
      "1,255.255.0.0",
      "option:netmask,255.255.254.0",
      "6,10.0.0.9",
      "121,10.8.0.0/16,10.0.0.2",
      "option:classless-static-route,0.0.0.0/0,10.0.0.3,10.9.1.0/24,0.0.0.0",
    ),
  )
  .map((parts) => parts.join(""));

const other = fc.oneof(
  needs.map((tags) => `tag-if=${tags}set:b`),
  fc.constantFrom(
    "dhcp-ignore=tag:!known",
    "dhcp-ignore=tag:b",
    "dhcp-ignore=tag:net1",
    "dhcp-mac=set:a,52:54:*:*:*:02",
    "dhcp-match=set:efi,93,7",
    "interface=eth0,eth1",
    "# a comment",
    "dhcp-authoritative",
  ),
);

/** A server's files by path under /etc; some lines are in a `conf-dir` or a `dhcp-hostsfile`. */
export async function randomFiles(seed: number): Promise<Readonly<Record<string, string>>> {
  const lines = (
    one: fc.Arbitrary<string>,
    minLength: number,
    maxLength: number,
  ): fc.Arbitrary<readonly string[]> => fc.array(one, { minLength, maxLength });
  const all = fc.tuple(
    range(0),
    range(1),
    lines(host, 2, 3),
    lines(fc.oneof(option, option, other), 2, 7),
    lines(host, 0, 2),
    lines(option, 0, 2),
    fc.constantFrom("\n", "\n", "\r\n"),
  );
  const [[first, second, hosts, options, listed, included, end] = []] = await fc.sample(fc.noBias(all), {
    seed,
    numRuns: 1,
  });
  const text = (...parts: readonly (string | readonly string[] | undefined)[]): string =>
    `${parts.flat().join(end)}${end}`;
  return {
    "dnsmasq.conf": text(
      first,
      second,
      hosts,
      "conf-dir=dnsmasq.d,.bak",
      "dhcp-hostsfile=hosts",
      seed % 4 === 0 ? [] : "interface=eth0,eth1",
      options,
    ),
    "dnsmasq.d/a.conf": text(included),
    "dnsmasq.d/a.bak": "dhcp-option=3,10.0.0.77\n",
    hosts: text(listed?.map((line) => line.replace("dhcp-host=", ""))),
  };
}
