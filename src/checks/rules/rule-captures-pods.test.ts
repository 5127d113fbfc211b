import { expect, it } from "vitest";
import { planFiles } from "../../../test/builders/plan-files.js";
import { lanStanzas, smallSite } from "../../../test/builders/small-site.js";

const DEFAULT = "route add default via 10.0.0.2 table 1";
const TO_PODS = "rule add to 10.244.0.0/16 lookup 1";
const CLUSTER =
  'clusters: { c: { distribution: kubeadm, servers: [pc], agents: [h], podCidr: "10.244.0.0/16,fd44::/56" } }';

it.each<[string, string[], string[]]>([
  ["the pod network", [DEFAULT, TO_PODS], ["error"]],
  ["all traffic", [DEFAULT, "rule add from all lookup 1"], ["error"]],
  ["the node's address", [DEFAULT, "rule add from 10.0.0.5 lookup 1"], ["error"]],
  ["traffic from pods", [DEFAULT, "rule add from 10.244.0.0/16 lookup 1"], ["error"]],
  ["a wider network that it rejects", ["rule add to 10.128.0.0/9 prohibit"], ["error"]],
  ["IPv6 pods", ["-6 route add default via fd00::2 table 1", "-6 rule add to fd44::/56 lookup 1"], ["error"]],
  ["the pods of one node", [DEFAULT, "rule add to 10.244.7.0/24 lookup 1"], ["warning"]],
  ["another source", [DEFAULT, "rule add from 10.7.0.0/24 lookup 1"], []],
  ["an empty table", [TO_PODS], []],
  ["a table that throws", [DEFAULT, TO_PODS, "route add throw 10.244.0.0/16 table 1"], []],
  ["a table with routes to pods", [DEFAULT, TO_PODS, "route add 10.244.1.0/24 via 10.0.0.9 table 1"], []],
  ["what main leaves", [DEFAULT, TO_PODS, "rule add lookup main suppress_prefixlength 0"], []],
  ["pods, after main", [DEFAULT, `${TO_PODS} priority 40000`], []],
])("A rule for %s (%j) gives %j", (_, commands, severities) => {
  const after = lanStanzas(5, ...commands.map((command) => `up ip ${command}`));
  const { findings } = planFiles(smallSite("ifupdown", after, after, CLUSTER)).checked;
  expect(findings.flatMap(({ rule, severity }) => (rule === "rule-captures-pods" ? severity : []))).toEqual(
    severities,
  );
});
