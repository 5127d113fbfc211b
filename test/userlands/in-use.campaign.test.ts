import { readFileSync } from "node:fs";
import { describe, expect, it, onTestFinished } from "vitest";
import { openSshReach } from "#hosts/transport/index.js";
import { hostId } from "#model/index.js";
import { armed, guarded, must } from "../host-program/guarded-host.js";
import { bootPlatformHosts } from "../host-program/platform-hosts.js";
import { DASH, openHost } from "../host-program/test-host.js";
import { testPlaces } from "../lab-hosts/places.js";
import { ADDRESS, SshNetwork, USER } from "../transport/ssh-network.js";

const [COREUTILS, SUDO] =
  process.env["POINTSMAN_USERLAND"] === "rust"
    ? ["uutils coreutils", "sudo-rs"]
    : ["GNU coreutils", "Sudo version"];

const TOOLS =
  "base64 cat chmod chown cp cut date dd env head id ln ls mkdir mktemp mv od readlink rm sha256sum sleep sort stat sync tail timeout tr wc";

/** Prints one line for each tool, and then one for sudo. */
const VERSIONS = `for tool in ${TOOLS} sudo; do $tool --version 2>&1 | sed -n 1p; done`;
const EXPECTED = [...TOOLS.split(" ").map(() => COREUTILS), SUDO].map((name) =>
  expect.stringContaining(name),
);

const linesOf = (text: string): readonly string[] => text.trimEnd().split("\n");

describe(`The programs are \`${COREUTILS}\` and \`${SUDO}\``, () => {
  it("for the host program in a namespace", async () => {
    const host = await openHost(DASH, { POINTSMAN_NEVER_BOOTS: "1" });
    onTestFinished(host.close);
    await armed(host, guarded(`${VERSIONS} >${host.dir}/versions`));
    await must(host, "switch run-p1");
    const versions = linesOf(readFileSync(`${host.dir}/versions`, "utf8"));
    expect(versions).toEqual(EXPECTED);
    console.log(versions.slice(-2).join("\n"));
  });

  it("for a login that becomes root with full sudo", async () => {
    const network = new SshNetwork();
    onTestFinished(() => network.remove());
    await network.serve("s", "server", { sudoers: `${USER} ALL=(ALL) NOPASSWD: ALL\n` });
    const reach = openSshReach(network.reachOptions(`${USER}@${ADDRESS.server}`));
    onTestFinished(() => reach.close());
    const session = await reach.open(hostId("alpha"), "probe");
    if (!session.ok) throw new Error(session.error.why);
    const words = ["sh", "-c", `echo "$SUDO_USER $(id -u)"; ${VERSIONS}`] as const;
    const answer = await session.value.run({ words, timeoutMs: 60_000 });
    expect(answer.kind === "ended" ? linesOf(answer.stdout) : answer).toEqual([`${USER} 0`, ...EXPECTED]);
  });

  it("on booted hosts", async () => {
    const { places, remove } = testPlaces("ul");
    onTestFinished(remove);
    const hosts = await bootPlatformHosts(places, []);
    for (const id of ["deb", "ubu"]) expect(linesOf(await hosts.host(id).sh(VERSIONS))).toEqual(EXPECTED);
  });
});
