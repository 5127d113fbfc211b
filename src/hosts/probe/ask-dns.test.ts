import { expect, it } from "vitest";
import { hostId, ok } from "#model/index.js";
import { askResolver } from "./ask-dns.js";

const RESOLVECTL =
  "resolved Global: 10.0.0.1:5353#n 10.0.0.3\nresolved Link 2 (e1):\nresolved Link 3 (e0): [fe80::1]:55\n";

it.each([
  ["leaves them out of its resolv.conf", ""],
  ["lists one there without its port", "upstream nameserver 10.0.0.1\n"],
])("The servers behind systemd-resolved keep their ports if it %s", async (_, line) => {
  const stdout = `by-files\nnameserver 127.0.0.53\n${line}upstream nameserver 10.0.0.3\n${RESOLVECTL}`;
  const session = {
    run: async () => ({ kind: "ended", code: 0, stdout, stderr: "" }) as const,
    close: async () => {},
  };
  expect(await askResolver(async () => ok(session), hostId("a"))).toMatchObject({
    value: { servers: ["10.0.0.3", "10.0.0.1:5353", "[fe80::1]:55%3"] },
  });
});
