import { readFileSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { afterEach, expect, it, vi } from "vitest";
import { saveFiles } from "../builders/saved-fleet.js";
import { runHere } from "./in-process.js";

const FLEET = `version: 1
name: home
operator: desk
hosts:
  server: { configuration: [{ ifupdown: server }] }
  desk: { role: other, macs: { e0: "02:00:00:00:00:99" }, configuration: [{ ifupdown: desk }] }
segments:
  lan: { ports: [{ host: server, link: e0 }, { host: desk, link: e0 }] }
`;
const interfaces = (address: string): string => `auto e0\niface e0 inet static\n  address ${address}/24\n`;

afterEach(() => vi.unstubAllEnvs());

it.each(["collect", "verify", "diagnose", "check --refresh", "watch --no-listen", "uninstall --yes"])(
  "On a colleague's machine, `%s` does not log in to the fleet's operator",
  async (command) => {
    const folder = saveFiles({
      "pointsman.yaml": FLEET,
      server: interfaces("192.0.2.2"),
      desk: interfaces("192.0.2.9"),
    });
    const log = join(folder, "logins");
    writeFileSync(join(folder, "ssh"), `#!/bin/sh\necho "$*" >>'${log}'\nexit 255\n`, { mode: 0o755 });
    vi.stubEnv("PATH", `${folder}${delimiter}${process.env["PATH"]}`);
    await runHere(folder, command.split(" "), { XDG_STATE_HOME: folder });
    expect(new Set(readFileSync(log, "utf8").match(/\b(?:server|desk)\b/g))).toEqual(new Set(["server"]));
  },
);
