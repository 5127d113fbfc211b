import type { Route } from "./host.js";

/** What a command can set again. `mtu` and `congctl` are not among them: `ip -j` does not print whether they are locked. */
const SETTABLE = /^(?:advmss|fastopen_no_cookie|hoplimit|initcwnd|initrwnd|quickack|window) \d+$/;

/** The options of a route that a plan can set, or those that it cannot, each as `NAME VALUE`. */
export function routeOptions({ options = {} }: Route, which: "settable" | "unsettable"): readonly string[] {
  return Object.entries(options)
    .map(([name, value]) => `${name} ${value}`.trim())
    .filter((text) => SETTABLE.test(text) === (which === "settable"))
    .sort();
}

/** A text that is the same for two routes with the same options; empty for a route without any. */
export function optionsKey({ options }: Route): string {
  return options === undefined ? "" : ` ${Object.entries(options).sort().join()}`;
}

/** The route without its options. */
export function withoutRouteOptions(route: Route): Route {
  if (route.options === undefined) return route;
  const { options: _, ...bare } = route;
  return bare;
}
