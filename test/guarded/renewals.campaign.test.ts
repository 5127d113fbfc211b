import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { CLIENTS, LeasedSite, SERVED } from "./leased-site.js";

const site = new LeasedSite("renew");
beforeAll(() => site.open(), 900_000);
afterAll(() => site.remove(), 300_000);

const [DONE, ROLLED_BACK] = [0, 4];

/** An exit code, or the name with which the run is done. */
type End = number | { readonly accept: string };

/** A change that is hidden from the plan in a script, so that only the gate can find its harm. */
async function change(host: string, activate: string, undo: string, end: End): Promise<string> {
  const [code, accepted] = typeof end === "number" ? [end] : [DONE, end.accept];
  await site.on(host, "cat >/root/change", activate);
  await site.on(host, "cat >/root/undo", undo);
  const report = await site.apply(
    { hosts: host, activate: "sh -e /root/change", undo: "sh /root/undo" },
    code,
    accepted,
  );
  if (code === DONE) await site.on(host, undo);
  await site.expectServed();
  return report;
}

function edit(host: string, file: string, script: string, end: End): Promise<string> {
  const restart = file === SERVED ? "systemctl restart served" : "true";
  const activate = `cp ${file} /root/old; sed '${script}' /root/old >${file}; ${restart}`;
  return change(host, activate, `cat /root/old >${file}; ${restart}`, end);
}

function ufw(host: string, rules: readonly string[], code: number): Promise<string> {
  const lines = ["allow 22/tcp", ...rules, "--force enable"].map((line) => `ufw ${line}`);
  return change(
    host,
    ["tar -C /etc -cf /root/ufw.tar ufw default/ufw", ...lines].join("\n"),
    "ufw disable; tar -C /etc -xf /root/ufw.tar",
    code,
  );
}

function nft(host: string, hook: string, rules: string, code: number): Promise<string> {
  const chain = `chain c { type filter hook ${hook} priority 0; policy drop; ct state established,related accept; ${rules}; }`;
  return change(host, `echo 'table inet site { ${chain}; }' | nft -f -`, "nft delete table inet site", code);
}

// First, while no host has tracked a connection yet.
describe("An idle connection", () => {
  /** Opens one from `host` to `far`. The function that it returns has the server speak, and waits for that to arrive. */
  async function connect(host: string, port: number): Promise<() => Promise<void>> {
    const server = `import socket,os,time\nc=socket.create_server(("",${port})).accept()[0]\nwhile not os.path.exists("/run/${port}"): time.sleep(.1)\nc.send(b"late\\n");time.sleep(60)`;
    await site.on("far", `cat >/run/${port}.py; systemd-run -q python3 /run/${port}.py`, server);
    await expect.poll(() => site.on("far", `ss -Htl sport ${port}`), { timeout: 20_000 }).not.toBe("");
    await site.on(host, `systemd-run -q bash -c 'cat </dev/tcp/10.8.0.9/${port} >/run/heard'`);
    await expect.poll(() => site.on("far", `ss -Ht sport ${port}`), { timeout: 20_000 }).not.toBe("");
    return async () => {
      await site.on("far", `touch /run/${port}`);
      await expect.poll(() => site.on(host, "cat /run/heard"), { timeout: 10_000 }).toBe("late");
    };
  }
  const apply = (hosts: string, activate: string, undo: string) =>
    site.apply({ hosts, activate, undo }, DONE);

  it("survives the first firewall of its host", async () => {
    const hear = await connect("n2", 7001);
    await apply("n2", "ufw allow 22/tcp && ufw --force enable", "ufw disable");
    await hear();
    await site.on("n2", "ufw --force reset");
  });

  it("survives the first firewall of its router", async () => {
    const hear = await connect("n4", 7002);
    const chain =
      "type filter hook forward priority 0; policy drop; ct state established accept; iif eth0 accept; ip protocol icmp accept;";
    await apply("n1", `nft 'table inet first { chain c { ${chain} }; }'`, "nft delete table inet first");
    await hear();
    await site.on("n1", "nft delete table inet first");
  });
});

describe("A firewall on the DHCP server", () => {
  const OPEN = ["default allow routed", "allow 53"];

  it("is rolled back if it closes the port, for each kind of client", async () => {
    expect(await ufw("n1", OPEN, ROLLED_BACK)).toMatch(/n2.*n3.*n4.*no DHCP server answers on .?eth0/);
  });

  it("is rolled back if it admits only clients that have an address", async () => {
    const rules = [...OPEN, "allow from 10.7.0.0/24 to any port 67"];
    expect(await ufw("n1", rules, ROLLED_BACK)).toContain("no DHCP server answers");
  });

  it("is done if it leaves the port open", () => ufw("n1", [...OPEN, "allow 67/udp"], DONE));
});

describe("A client's firewall", () => {
  const rules = (types: string): string =>
    `iif lo accept; tcp dport 22 accept; icmp type echo-request accept; icmpv6 type { echo-request, nd-neighbor-solicit, nd-neighbor-advert${types} } accept`;

  it.each(CLIENTS)("is rolled back on %s if it drops advertisements", async (host) => {
    expect(await nft(host, "input", rules(""), ROLLED_BACK)).toContain(
      "router advertisements no longer arrive",
    );
  });

  it("is done if it admits them", () => nft("n3", "input", rules(", nd-router-advert"), DONE));
});

describe("A DHCP option", () => {
  it.each([
    ["a gateway that nobody has", "s/=3,.*/=3,10.7.0.11/", /n2.*n3.*n4.*10\.7\.0\.11.*does not answer ARP/],
    ["a gateway that does not forward", "s/=3,.*/=3,10.7.0.13/", /does not forward/],
    ["no gateway", "s/=3,.*/=3/", /would lack the default route/],
    ["a DNS server that lacks a mount's name", "s/=6,.*/=6,10.8.0.9/", /n2.*n3.*n4.*nas.*would not resolve/],
    ["another search domain", "s/=119,.*/=119,other.example/", /n2.*n3.*n4.*nas.*would not resolve/],
    ["another address", "s/n4,10.7.0.14/n4,10.7.0.41/", /n4.*has the address .?10\.7\.0\.41/],
  ])("is rolled back with %s", async (_, script, cause) => {
    expect(await edit("n1", SERVED, script, ROLLED_BACK)).toMatch(cause);
  });

  it("is done with a gateway, a second DNS server and a second domain that work, and a reservation", () =>
    edit(
      "n1",
      SERVED,
      "s/=3,.*/=3,10.7.0.2/; s/=6,.*/&,10.8.0.9/; s/=119,.*/&,other.example/; $a dhcp-host=printer,10.7.0.30",
      DONE,
    ));
});

describe("A mounted server's name", () => {
  it("is not sent elsewhere by /etc/hosts", async () => {
    const report = await edit("n4", "/etc/hosts", "s/10.7.0.5 /10.7.0.50 /", ROLLED_BACK);
    expect(report).toMatch(/store.*fstab.*10\.7\.0\.50.*--accept dns-record:store/);
    expect(report).not.toContain("hunter2");
  });

  it("may be sent elsewhere with `--accept`", () =>
    edit("n4", "/etc/hosts", "s/10.7.0.5 /10.7.0.50 /", { accept: "dns-record:store" }));

  it("may move to an address that answers", () =>
    edit("n4", "/etc/hosts", "s/10.7.0.5 /10.7.0.6 /; $a 10.7.0.77 printer", DONE));

  it.each([
    ["a public DNS server", "s/^nameserver 10.*/nameserver 10.8.0.9/; /^nameserver f/d"],
    ["another search domain", "s/home.example/other.example/"],
  ])("is not lost to %s", async (_, script) => {
    expect(await edit("n3", "/etc/resolv.conf", script, ROLLED_BACK)).toMatch(/nas.*no longer resolves/);
  });

  it("is not lost on its DNS server, although a client has it in its cache", async () => {
    expect(await edit("n1", SERVED, "/host-record/d", ROLLED_BACK)).toMatch(/n2.*nas.*no longer resolves/);
  });
});

describe("A router's new prefix", () => {
  const add = (network: string, code: number): Promise<string> =>
    change("n1", `ip addr add ${network}::1/64 dev eth0`, `ip addr del ${network}::1/64 dev eth0`, code);

  it("is rolled back if the provider does not route it", async () => {
    expect(await add("2001:db8:70", ROLLED_BACK)).toMatch(
      /2001:db8:70::\/64.*2001:db8:8::254.? does not answer/,
    );
  });

  it.each(["2001:db8:6", "fd00:7"])("is done with %s", async (network) => {
    await add(network, DONE);
  });
});
