import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import type { GuardedSite } from "./site.js";

/** Behind the router, and in no file. */
export const STORAGE = "10.7.1.5";

/** Opens a port of a storage server, to which `n2` then holds a connection. The caller kills the server. */
export async function useStorage(site: GuardedSite, port: number, address = STORAGE): Promise<ChildProcess> {
  await site.on("gw", `ip addr replace ${address}/32 dev lo`);
  const serve = `net.createServer((socket) => socket.on("error", () => {})).listen(${port}, "${address}", console.log)`;
  const [program, ...words] = site.wordsInNetwork("gw", [process.execPath, "-e", serve]);
  const server = spawn(program, words);
  await once(server.stdout, "data");
  await site.on(
    "n2",
    `systemd-run -q -p Type=forking bash -c 'exec 3<>/dev/tcp/${address}/${port}; cat <&3 &'`,
  );
  return server;
}
