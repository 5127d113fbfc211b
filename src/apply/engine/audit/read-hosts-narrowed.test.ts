import type { HostId } from "#model/index.js";
import { type Scene, scenes } from "../../../../test/rollout/scene.js";
import { H1 } from "../../../../test/rollout/scene-parts.js";
import { readHosts } from "./read-hosts.js";

const narrowing = (...hosts: readonly HostId[]): Scene => ({
  ports: {
    audit: {
      begin: () => undefined,
      record: () => undefined,
      takeNarrowed: () => hosts,
      hasRead: () => true,
      judge: async () => ({ faults: [], remarks: [] }),
    },
  },
});

scenes(
  "After a reading, the run",
  async (run) => {
    await readHosts(run, run.program.hosts, { next: () => "others" });
  },
  {},
  {
    "keeps its connections if no MTU has fallen": [narrowing(), { sessions: "h1 kept, h2 kept" }],
    "replaces all of them if one has": [
      narrowing(H1),
      { sessions: "h1 kept, h2 kept, h1 sole, h2 sole, h1 closed, h2 closed" },
    ],
    "replaces only that host's if it goes one by one": [
      { ...narrowing(H1), policy: { order: "one-by-one" } },
      { sessions: "h1 kept, h2 kept, h1 sole, h1 closed" },
    ],
    "keeps those that no new login can replace": [
      { ...narrowing(H1), refusesNewLogins: true },
      { sessions: "h1 kept, h2 kept" },
    ],
  },
);
