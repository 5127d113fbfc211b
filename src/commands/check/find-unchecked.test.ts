import { expect, it } from "vitest";
import { writeSite } from "../../../test/builders/written-site.js";

const FLEET = `version: 1
name: site
hosts:
  a: { role: node, os: debian, configuration: [{ ifupdown: a/etc/network/interfaces }] }
  b: { role: node, os: debian, configuration: [{ ifupdown: b/etc/network/interfaces }] }
segments:
  lan: { ports: [{ host: a, link: eth0 }, { host: b, link: eth0 }] }
`;
const SCRIPT = "  post-up /usr/local/bin/routes\n";

function site(line: string, accept = "") {
  const stanza = (last: number): string => `auto eth0\niface eth0 inet static\n  address 10.0.0.${last}/24\n`;
  return writeSite({
    "pointsman.yaml": FLEET + accept,
    "a/etc/network/interfaces": stanza(1) + line,
    "b/etc/network/interfaces": stanza(2),
  });
}

it("`check` exits 8 if a host has no result, and JUnit shows it", async () => {
  const { run } = site(SCRIPT);
  expect(await run("check")).toMatchObject({ code: 8, stdout: expect.stringContaining("[no-result:a]") });
  expect((await run("check --format junit")).stdout).toMatch(/errors="1".*name="no-result:a"><error /s);
});

it.each([
  [0, "all hosts have a result", "", ""],
  [0, "the fleet file accepts the host", SCRIPT, "accept: [no-result:a]\n"],
  [8, "the fleet file accepts another host", SCRIPT, "accept: [no-result:b]\n"],
])("`check` exits %i if %s", async (code, _, line, accept) => {
  expect(await site(line, accept).run("check")).toMatchObject({ code });
});
