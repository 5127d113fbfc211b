import { afterAll, beforeAll, expect, it } from "vitest";
import { openSshReach, type SshReachOptions } from "#hosts/transport/index.js";
import { hostId } from "#model/index.js";
import { ADDRESS, SshNetwork, USER } from "./ssh-network.js";

const [HOST, BASTION] = [hostId("alpha"), hostId("bastion")];
/** The jump host has moved from this address to `ADDRESS.jump`. */
const OLD = "10.99.0.40";
const MOVING = {
  movingHosts: [BASTION],
  addressesOf: (host: string) => (host === BASTION ? [OLD, ADDRESS.jump] : []),
};
const TIMEOUT_MS = 120_000;

let network: SshNetwork;
beforeAll(async () => {
  network = new SshNetwork();
  await network.serve("s", "server", { sudoers: `${USER} ALL=(ALL) NOPASSWD: ALL\n` });
  await network.serve("j", "jump");
});
afterAll(() => network.remove());

function configure(proxy: string, keys: Readonly<Record<string, string>> = { [OLD]: "jump" }): void {
  network.know({ ...keys, [ADDRESS.serverBehindJump]: "server", [ADDRESS.server]: "server" });
  network.configure([
    `Host end\n  HostName ${ADDRESS.serverBehindJump}\n  ${proxy}`,
    `Host middle\n  HostName ${OLD}`,
  ]);
}

/** The user and the client's address that a login has; null if there is none. */
async function logIn(destination: string, more: Partial<SshReachOptions> = {}): Promise<string | null> {
  const reach = openSshReach({ ...network.reachOptions(destination), connectSeconds: 60, ...more });
  try {
    const opened = await reach.open(HOST, "probe");
    if (!opened.ok) return null;
    const words = ["sh", "-c", "set -- $SSH_CONNECTION; echo $(id -un) $1"] as const;
    const answer = await opened.value.run({ words, timeoutMs: TIMEOUT_MS });
    return answer.kind === "ended" ? answer.stdout.trim() : answer.kind;
  } finally {
    await reach.close();
  }
}

it("A login that sudo has made root's still knows where it comes from", { timeout: TIMEOUT_MS }, async () => {
  configure("");
  expect(await logIn(`${USER}@${ADDRESS.server}`)).toBe(`root ${ADDRESS.controller}`);
});

it.each(["middle", `${ADDRESS.server},middle`])(
  "With `ProxyJump %s`, a jump host is found at its new address, with the key of its old one",
  { timeout: TIMEOUT_MS },
  async (jumps) => {
    configure(`ProxyJump ${jumps}`);
    expect(await logIn("end", MOVING)).toBe("root 10.98.0.4");
  },
);

it("A machine with another key at the new address is not used as the jump host", {
  timeout: TIMEOUT_MS,
}, async () => {
  configure("ProxyJump middle", { [OLD]: "server-new", [ADDRESS.jump]: "jump" });
  expect(await logIn("end", MOVING)).toBeNull();
});

it("A `ProxyCommand` is traced through the SSH config to the address that it needs", async () => {
  const command = "ssh -W %h:%p root@middle";
  configure(`ProxyCommand ${command}`);
  const lookUp = async (name: string): Promise<readonly string[]> => (name === OLD ? [OLD] : []);
  const reach = openSshReach({ ...network.reachOptions("end"), lookUp });
  expect(await reach.proxyOf(HOST)).toEqual({ command, addresses: [OLD] });
});
