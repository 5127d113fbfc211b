import { readFileSync } from "node:fs";

const { clusters, flows } = JSON.parse(readFileSync(0, "utf8"));
const toNodes = flows.filter(({ target }) => target.kind === "node");
const own = toNodes.filter(({ target }) => target.owners.length === 1);

for (const [address, { owners }] of new Map(toNodes.map(({ to, target }) => [to, target])))
  if (owners.length > 1) console.log(`${address} is shared by ${owners.join(", ")}`);

for (const { servers, agents } of clusters) {
  const nodes = [...servers, ...agents];
  for (const from of nodes) {
    const sent = own.filter((flow) => flow.from === from);
    for (const to of nodes.filter((node) => node !== from)) {
      const pair = sent.filter(({ target }) => target.owners[0] === to);
      const bad = pair.find(({ verdict }) => verdict !== "delivered");
      if (pair.length === 0) console.log(`${from} to ${to}: ${to} has no known address of its own`);
      if (bad) console.log(`${from} to ${to}: ${bad.verdict} at ${bad.to}`);
    }
  }
}
