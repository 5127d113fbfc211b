import type { Host, HostId, LinkName, NoSession } from "#model/index.js";
import type { Ip, Mac, Prefix } from "#model/ip/index.js";
import type { TreeMap } from "./fleet-file/described.js";
import type { HostSurvey } from "./survey/host-survey.js";

/** A host that was logged in to. */
export interface FoundHost {
  /** Its name in the fleet, and in `state`. */
  readonly id: HostId;
  /** The argument passed to `ssh`; null if the host is reached without it. */
  readonly ssh: string | null;
  readonly survey: HostSurvey;
  readonly state: Host;
  /** The permanent MAC addresses of its cables, even if a bond or a setting hides them. */
  readonly macs: ReadonlyMap<LinkName, Mac>;
  /** The entries of `configuration` for the operator's own files, if the working directory describes it. */
  readonly ownFiles?: readonly TreeMap[];
}

/** A named host to which no session could be opened. */
export interface SilentHost extends NoSession {
  readonly name: string;
}

/** Why logging in to a neighbour failed. */
export interface NoLogin extends NoSession {
  /** It was not tried, and the next search will try it. */
  readonly isAskedNext?: boolean;
}

/** A neighbour that could not be logged in to. */
export interface FoundDevice extends NoLogin {
  readonly id: HostId;
  /** null if only its IP address is known. */
  readonly mac: Mac | null;
  /** `mac`: that of another interface than the first. */
  readonly addresses: readonly { readonly ip: Ip; readonly length: number; readonly mac?: Mac }[];
  readonly answers: boolean;
  /** Hosts use it as their default gateway. */
  readonly isGateway: boolean;
  /** Hosts have a route of any kind through it. */
  readonly isNextHop?: true;
  /** The routes that its traffic shows; missing if there are none. */
  readonly routes?: readonly FoundRoute[];
  /** The IPv6 subnets whose gateway it is, each with the address that they use. Its own address in them is often unknown. */
  readonly subnets?: readonly { readonly subnet: string; readonly at: Ip }[];
}

/** A route of a device: through a router, on the interface that has an address, or out of the fleet. */
export interface FoundRoute {
  readonly to: Prefix;
  readonly way:
    | { readonly kind: "via"; readonly ip: Ip }
    | { readonly kind: "direct"; readonly at: Ip }
    | { readonly kind: "out" };
}

/** All that was found, with the names that the fleet file has or gets. */
export interface FoundFleet {
  readonly hosts: readonly FoundHost[];
  readonly devices: readonly FoundDevice[];
}
