import { stringify } from "yaml";
import { type DeviceFacts, destinationText } from "#model/index.js";
import { formatIp, formatPrefix, isIPv6, isLinkLocalIp } from "#model/ip/index.js";

/** Formats a device's facts on one line, as written after `device:`. */
export function renderDevice(device: DeviceFacts): string {
  const links = new Map(
    device.links.map(({ name, addresses }) => [
      name,
      addresses.map(({ ip, length }) => `${formatIp(ip)}/${length}`),
    ]),
  );
  const routes = new Map(
    device.routes.map(({ destination, gateway, link }) => [
      (isIPv6(destination.address) ? formatPrefix : destinationText)(destination),
      gateway === null
        ? link
        : `${formatIp(gateway)}${isIPv6(gateway) && isLinkLocalIp(gateway) ? `%${link}` : ""}`,
    ]),
  );
  const { forwards, answers } = device;
  const facts = { links, ...(routes.size === 0 ? {} : { routes }), forwards, answers };
  return stringify(facts, { aliasDuplicateObjects: false, collectionStyle: "flow", lineWidth: 0 }).trim();
}
