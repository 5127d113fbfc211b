import { hostId } from "#model/index.js";
import { wiringPartOf } from "#plan/search/index.js";

/** What moves, as a person calls it: a host, the switch port of a link, or what joins two segments. */
export function nameMover(host: string): string {
  const part = wiringPartOf(hostId(host));
  if (part === null) return host;
  return part.kind === "port"
    ? `switch port of ${part.host} ${part.link}`
    : `cable ${part.joint.replace("/", " - ")}`;
}
