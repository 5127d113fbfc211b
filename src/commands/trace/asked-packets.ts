import { err, type Failure, ok, type Result } from "#model/index.js";
import { type Family, familyOf, IPV4, IPV6, parseIp } from "#model/ip/index.js";
import { type FlowKey, parseFlowSize } from "#simulate/dataplane/index.js";
import { say } from "./messages.js";

/** The packets to simulate, as the operator specified them. Defaults to a small ping. */
export interface AskedPackets {
  /** Simulates IPv6. An IPv6 address in the request implies it. */
  readonly ipv6?: boolean | undefined;
  /** The ping size; small if null or missing. */
  readonly size?: string | number | null;
  /** The port of a connection, or of a datagram and its answer. */
  readonly tcp?: string | number | undefined;
  readonly udp?: string | number | undefined;
}

/** The family that the option or the addresses among these words ask for; null if they leave it open. */
export function parseFamily(
  { ipv6 }: AskedPackets,
  words: readonly string[],
): Result<Family | null, Failure> {
  const families = words.map(parseIp).map((address) => (address === null ? null : familyOf(address)));
  const ipv4 = words[families.indexOf(IPV4)];
  if (ipv6 !== true && !families.includes(IPV6)) return ok(ipv4 === undefined ? null : IPV4);
  return ipv4 === undefined ? ok(IPV6) : err(say.mixedFamilies(ipv4));
}

/** A host or an IPv4 address, or an IPv6 address in brackets, with a port. */
const WITH_PORT = /^(?:([^:]+)|\[(.+)\]):(\d+)$/;

/** Reads a destination such as `n2:6443` or `[fd00::2]:6443` as one with a TCP port. */
export function splitPort<Request extends AskedPackets & { readonly to: string }>(
  request: Request,
): Result<Request, Failure> {
  const [, plain, inBrackets, tcp] = WITH_PORT.exec(request.to) ?? [];
  const to = plain ?? inBrackets;
  if (to === undefined) return ok(request);
  const isGiven = (request.tcp ?? request.udp ?? request.size ?? null) !== null;
  return isGiven ? err(say.portTwice(request.to, to)) : ok({ ...request, to, tcp });
}

/** Parses the size or port. At most one may be given. */
export function parsePackets(asked: AskedPackets): Result<Pick<FlowKey, "size" | "port">, Failure> {
  const [bytes, tcp, udp] = [asked.size, asked.tcp, asked.udp].map((given) => given?.toString());
  if ([bytes, tcp, udp].filter((text) => typeof text === "string").length > 1)
    return err(say.severalPackets());
  if (typeof bytes === "string") {
    const size = parseFlowSize(bytes);
    return size === null ? err(say.notASize(bytes)) : ok({ size });
  }
  const [protocol, text] = tcp === undefined ? (["udp", udp] as const) : (["tcp", tcp] as const);
  if (text === undefined) return ok({});
  const number = /^\d{1,5}$/.test(text) ? Number(text) : 0;
  return number >= 1 && number <= 65535
    ? ok({ port: { protocol, number } })
    : err(say.notAPort(protocol, text));
}
