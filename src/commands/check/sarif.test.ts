import { expect, it } from "vitest";
import { writeSite } from "../../../test/builders/written-site.js";
import { stanza } from "../../../test/rule-files/fleets.js";

it("SARIF places a finding that no line of a host's files causes at the host in the fleet file", async () => {
  const { run } = writeSite({
    "pointsman.yaml": `version: 1
name: site
hosts:
  a: { os: debian, configuration: [{ ifupdown: a }] }
  b: { os: debian, configuration: [{ ifupdown: b }] }
  gw: { role: router, os: debian, configuration: [{ ifupdown: gw }], sysctls: { net.ipv4.ip_forward: 1 } }
segments:
  lan: { ports: [{ host: a, link: eth0 }, { host: b, link: eth0 }, { host: gw, link: lan }] }
`,
    a: stanza("eth0", "10.1.0.2", "gateway 10.1.0.1"),
    b: stanza("eth0", "10.2.0.2", "gateway 10.2.0.1"),
    gw: stanza("lan", "10.1.0.1", "up ip address add 10.2.0.1/24 dev lan"),
  });
  const { stdout } = await run("check --fleet pointsman.yaml --format sarif");
  const physicalLocation = { artifactLocation: { uri: "pointsman.yaml" }, region: { startLine: 6 } };
  expect(JSON.parse(stdout).runs[0].results).toMatchObject([
    { ruleId: "redirects-expected", locations: [{ physicalLocation }] },
  ]);
});
