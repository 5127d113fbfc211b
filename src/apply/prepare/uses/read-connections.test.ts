import { expect, it } from "vitest";
import type { SessionOf } from "#hosts/probe/index.js";
import { ok } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { lanOf } from "../../../../test/run/run-parts.js";
import { readConnections } from "./read-connections.js";

/** `a` at 10.0.0.2 has SSH sessions from 10.0.1.5 and 10.0.1.6, and has opened one to 10.0.1.7. */
const TABLES = `order b
socket tcp 00000000:0016 00000000:0000 0A 0
socket tcp 0A000002:0016 0A000105:C001 01 0
socket tcp 0A000002:0016 0A000106:C002 01 0
socket tcp 0A000002:C003 0A000107:0016 01 0
end
`;

it.each([
  ["this run's session", "10.0.1.5 49153 10.0.0.2 22\n", ["10.0.0.2 10.0.1.7", "10.0.1.6 10.0.0.2"]],
  ["every session to a host that does not say which is this run's", "\n", ["10.0.0.2 10.0.1.7"]],
])("The connections in use leave out %s", async (_, login, expected) => {
  const sessionOf: SessionOf = async () =>
    ok({
      run: async ({ words }) => {
        const stdout = words.join(" ").includes("SSH_CONNECTION") ? login : TABLES;
        return { kind: "ended", code: 0, stdout, stderr: "" };
      },
      close: async () => undefined,
    });
  const traces = { sshPorts: new Map(), recentRuns: { peers: [], addresses: new Set<string>() } };
  const traffic = await readConnections(sessionOf, lanOf({ a: "10.0.0.2/24" }), traces);
  const connections = [...traffic.values()].flatMap((own) => own.connections);
  expect(connections.map(({ client, server }) => `${formatIp(client)} ${formatIp(server)}`)).toEqual(
    expected,
  );
});
