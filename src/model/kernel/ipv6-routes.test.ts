import { expect, it } from "vitest";
import { fleet, sure } from "../../../test/builders/fleet-text.js";
import { runIpv6 } from "../../../test/builders/ipv6-builder.js";

it.each(["blackhole", "unreachable", "prohibit", "throw"])(
  "A route of type %s hides an IPv6 gateway only if the new route names no link",
  (type) => {
    const [plain] = fleet("e0 on=lan").hosts.values();
    const host = runIpv6(sure(plain), "addr fd00::1/64 dev e0", `route fd00::9/128 ${type}`);
    expect(() => runIpv6(host, "route default via fd00::9 dev e0")).not.toThrow();
    expect(() => runIpv6(host, "route default via fd00::9")).toThrow("No route to host");
  },
);
