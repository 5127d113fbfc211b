import { type Family, IPV4 } from "#model/ip/index.js";
import type { HostConfiguration } from "./configuration.js";
import { operationIn } from "./family-view.js";
import { isOfIpv4 } from "./lease.js";
import { cached } from "./maps.js";

const VIEWS = new WeakMap<HostConfiguration, Map<Family, HostConfiguration>>();

/** The links of a configuration with the steps and leases of one family, as `viewOf` does for a host. A view is its own view. */
export function configurationIn(configuration: HostConfiguration, family: Family): HostConfiguration {
  const views = cached(VIEWS, configuration, () => new Map<Family, HostConfiguration>());
  return cached(views, family, () => {
    const steps = configuration.steps.flatMap((step) => {
      const operation = operationIn(step.operation, family);
      return operation === step.operation ? step : operation === null ? [] : { ...step, operation };
    });
    const dynamicLinks = configuration.dynamicLinks.filter((lease) => isOfIpv4(lease) === (family === IPV4));
    const view = { ...configuration, steps, dynamicLinks };
    VIEWS.set(view, new Map([[family, view]]));
    return view;
  });
}
