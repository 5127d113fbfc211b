import type { Host, HostId, LinkName, NoSession } from "#model/index.js";
import type { IPv4, Mac } from "#model/ip/index.js";
import type { HostSurvey } from "./survey/host-survey.js";

/** A host that was logged in to. */
export interface FoundHost {
  /** Its name in the fleet, and in `state`. */
  readonly id: HostId;
  /** What `ssh` is given; null where the host is reached without it. */
  readonly ssh: string | null;
  readonly survey: HostSurvey;
  readonly state: Host;
  /** The real Ethernet addresses of its cables, also where a bond or a setting hides them. */
  readonly macs: ReadonlyMap<LinkName, Mac>;
}

/** A host that was named and gave no session. */
export interface SilentHost extends NoSession {
  readonly name: string;
}

/** Why a neighbour gave no login. */
export interface NoLogin extends NoSession {
  /** It was not tried, and the next search will try it. */
  readonly isAskedNext?: boolean;
}

/** A neighbour that nobody could log in to. */
export interface FoundDevice extends NoLogin {
  readonly id: HostId;
  /** null where only its address is known. */
  readonly mac: Mac | null;
  readonly addresses: readonly { readonly ip: IPv4; readonly length: number }[];
  readonly answers: boolean;
  /** Hosts have it as their next hop to everywhere. */
  readonly isGateway: boolean;
}

/** All that was found, with the names that the fleet file has or gets. */
export interface FoundFleet {
  readonly hosts: readonly FoundHost[];
  readonly devices: readonly FoundDevice[];
  /** The host from which all this was asked; null: outside. */
  readonly operator: HostId | null;
}
