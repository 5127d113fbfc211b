import type { Consoles } from "./consoles.js";
import { DEBIAN, type HostName } from "./hosts.js";
import { lanAddress } from "./jobs.js";
import type { Facts } from "./state.js";

/** A connection between a host and the office, where Pointsman has no login. */
interface Connection {
  readonly host: HostName;
  readonly direction: "in" | "out";
}

const OFFICE = "10.9.0.91";
const PORT = 5432;

const SERVE = `cd /etc/systemd/system
printf '[Socket]\\nListenStream=0.0.0.0:${PORT}\\nAccept=yes\\n[Install]\\nWantedBy=sockets.target\\n' >database.socket
printf '[Service]\\nExecStart=-/bin/cat\\nStandardInput=socket\\n' >database@.service
systemctl enable --quiet --now database.socket`;

const RESOLVE = `resolvectl flush-caches 2>/dev/null
for _ in 1 2 3 4 5; do timeout 10 getent hosts registry.lan && exit; sleep 2; done; exit 1`;

/** The programs that use the network while the jobs run. */
export class Clients {
  readonly #consoles: Consoles;
  readonly #open: Connection[] = [];

  constructor(consoles: Consoles) {
    this.#consoles = consoles;
  }

  /** Starts a server and its client. A client that a firewall keeps out from the start is forgotten. */
  async add(connection: Connection): Promise<void> {
    const { host, direction } = connection;
    if (this.#open.some((open) => open.host === host && open.direction === direction)) return;
    await this.#consoles.site.on(direction === "in" ? host : "office", SERVE);
    if (await this.#connect(connection)) this.#open.push(connection);
  }

  /** Ends the connections of these hosts until the next `check`, as an operator must before their addresses go. */
  async pause(hosts: readonly HostName[]): Promise<void> {
    for (const { host, direction } of this.#open.filter((open) => hosts.includes(open.host)))
      await this.#consoles.site.attempt(
        direction === "in" ? "office" : host,
        `systemctl stop client-${host}`,
      );
  }

  /** Opens each connection anew, and names those that fail. */
  async check(): Promise<Facts> {
    const running = this.#open.filter(({ host }) => !this.#consoles.off.has(host));
    const works = await Promise.all(running.map((connection) => this.#connect(connection)));
    return running
      .filter((_, index) => !works[index])
      .map(
        ({ host, direction }) => `${host}: no connection ${direction === "in" ? "from" : "to"} the office`,
      );
  }

  /** Names the hosts on which a name does not resolve. */
  async checkNames(): Promise<Facts> {
    const hosts = DEBIAN.filter((host) => !this.#consoles.off.has(host));
    const runs = await Promise.all(hosts.map((host) => this.#consoles.site.attempt(host, RESOLVE)));
    return hosts.filter((_, index) => runs[index]?.code !== 0).map((host) => `${host}: no name resolves`);
  }

  async #connect({ host, direction }: Connection): Promise<boolean> {
    const { site, known } = this.#consoles;
    const server = `/dev/tcp/${direction === "in" ? lanAddress(known.get(host) ?? []).ip : OFFICE}/${PORT}`;
    const script = `systemctl stop client-${host} 2>/dev/null
for _ in 1 2 3 4; do
  if timeout 4 bash -c ': <${server}'; then
    exec systemd-run --quiet --collect --unit client-${host} bash -c 'exec sleep infinity <${server}'
  fi
  sleep 1
done; exit 1`;
    return (await site.attempt(direction === "in" ? "office" : host, script)).code === 0;
  }
}
