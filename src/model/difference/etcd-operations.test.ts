import { expect, it } from "vitest";
import { type Host, sysctlValue } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { buildHost, ip } from "../../../test/builders/fleet-builder.js";
import { findWay } from "./etcd-operations.js";

const PROMOTES = "conf.eth0.promote_secondaries";

function server(address: string, promotes: number): Host {
  const host = buildHost("s1", {
    links: { eth0: { addresses: [`${address}/24`] } },
    routes: ["default via 10.0.0.1"],
    sysctls: { [PROMOTES]: promotes },
  });
  const owners = { service: "k3s", podNetworks: [], announced: null, virtualAddresses: [], statedRoutes: [] };
  return { ...host, etcdPeer: ip(address), owners };
}

it.each([0, 1])(
  "A server without flannel moves inside its subnet if `promote_secondaries` is %i",
  (promotes) => {
    const way = findWay(server("10.0.0.13", promotes), server("10.0.0.23", promotes));
    const stages = way.kind === "found" ? way.stages : [];
    const end = stages.at(-1);
    expect(end?.addresses.filter(({ link }) => link === "eth0").map((own) => formatIp(own.ip))).toEqual([
      "10.0.0.23",
    ]);
    expect(end && sysctlValue(end, PROMOTES)).toBe(promotes);
    expect(stages.filter(({ routes }) => routes.every(({ gateway }) => gateway === null))).toEqual([]);
  },
);
