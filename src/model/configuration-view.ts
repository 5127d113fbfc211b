import { type Family, IPV4 } from "#model/ip/index.js";
import type { HostConfiguration } from "./configuration.js";
import { operationIn } from "./family-view.js";
import { isOfIpv4 } from "./lease.js";
import { memoized } from "./memoized.js";

/** The links of a configuration with the steps and leases of one family, as `viewOf` does for a host. A view is its own view. */
export function configurationIn(configuration: HostConfiguration, family: Family): HostConfiguration {
  // The steps of an IPv6 view no longer name their family, so a second pass would drop them.
  if (family !== IPV4 && "isIpv6View" in configuration) return configuration;
  return buildView(family)(configuration);
}

const buildView = memoized((family: Family) =>
  memoized((configuration: HostConfiguration): HostConfiguration => {
    const steps = configuration.steps.flatMap((step) => {
      const operation = operationIn(step.operation, family);
      return operation === step.operation ? step : operation === null ? [] : { ...step, operation };
    });
    const dynamicLinks = configuration.dynamicLinks.filter((lease) => isOfIpv4(lease) === (family === IPV4));
    return { ...configuration, steps, dynamicLinks, ...(family !== IPV4 && { isIpv6View: true }) };
  }),
);
