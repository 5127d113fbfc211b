import { type Host, linkSysctlKey, readSysctl } from "#model/index.js";
import { forwardingKey } from "../scene/routers.js";
import type { Scene } from "../scene/scene.js";
import type { Hypothesis } from "./hypothesis.js";

/** A node or router that does not forward, at all or from one of its interfaces. */
export function findStoppedForwarding(scene: Scene, host: Host): readonly Hypothesis[] {
  const { nodes, files, gateways } = scene;
  const { id, sysctls } = host;
  const stated = files.get(id)?.sysctls;
  const isRouter =
    nodes.has(id) ||
    (stated === undefined ? gateways.has(id) : readSysctl(stated, forwardingKey(host)) === 1);
  if (!isRouter) return [];
  if (readSysctl(sysctls, forwardingKey(host)) === 0) return [describe(scene, host, null)];
  // IPv6 decides for the whole host.
  if (host.isIpv6View) return [];
  return [...new Set(host.addresses.map(({ link }) => link))]
    .filter((link) => sysctls.get(linkSysctlKey(link, "forwarding")) === 0)
    .map((link) => describe(scene, host, link));
}

function describe({ nodes, family }: Scene, host: Host, link: string | null): Hypothesis {
  const { id } = host;
  const key = link === null ? forwardingKey(host) : linkSysctlKey(link, "forwarding");
  const place = link === null ? "" : `for \`${link}\` `;
  return {
    class: "forward-drop",
    subject: link === null ? "sysctl" : key,
    hosts: [id],
    standing: "oddity",
    summary: `IP forwarding is disabled ${place}on \`${id}\`, but ${nodes.has(id) ? "its pods need it" : "the host is a router"}.`,
    evidence: [[id, "sysctl", `${family.sysctlPrefix}${key} = 0`]],
    rival: "A firewall also drops the forwarded packets.",
    decide:
      link === null
        ? [
            `grep -r ${key} /etc/sysctl.conf /etc/sysctl.d /usr/lib/sysctl.d`,
            "the file that disables forwarding on each reload",
          ]
        : [
            "grep -ri forward /etc/sysctl.d /etc/network /etc/systemd/network",
            "whether a file disables it. ifupdown2 also does so when it reloads a bridge without an address",
          ],
    mend: [{ host: id, operations: [{ kind: "sysctl", key, value: 1 }] }],
  };
}
